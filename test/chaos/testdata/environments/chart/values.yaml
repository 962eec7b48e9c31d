{v: 1, banner: true, invalid: false}
