resources:
  - objects.yaml
images:
  - {name: registry.example.com/shop/app, newTag: 1.4.2}
