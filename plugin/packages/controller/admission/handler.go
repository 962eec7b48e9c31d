package admission

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

const (
	// Path is the path of the webhook.
	Path = "/admission/applications"
	// Timeout limits one answer. The API server waits a second longer.
	Timeout = 9 * time.Second
	// maxReviewBytes limits the size of a review in bytes. A review holds up to two objects,
	// and etcd limits the size of each.
	maxReviewBytes = 7 << 20
)

// Handler answers admission reviews.
func Handler(f Reader) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+Path, func(w http.ResponseWriter, r *http.Request) {
		review, err := read(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), Timeout)
		defer cancel()
		review.Response = handleReview(ctx, f, review.Request)
		review.Request = nil
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(review) // the client may have disconnected
	})
	return mux
}

func read(body io.Reader) (*admissionv1.AdmissionReview, error) {
	data, err := io.ReadAll(io.LimitReader(body, maxReviewBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the review: %w", err)
	case len(data) > maxReviewBytes:
		return nil, fmt.Errorf("review: wanted at most %d bytes", maxReviewBytes)
	}
	review := &admissionv1.AdmissionReview{}
	if err := json.Unmarshal(data, review); err != nil {
		return nil, errors.New("review: wanted an AdmissionReview, found other data")
	}
	if review.Request == nil {
		return nil, errors.New("review: the request is missing")
	}
	return review, nil
}

// handleReview handles one request.
func handleReview(ctx context.Context, f Reader, r *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
	response := &admissionv1.AdmissionResponse{UID: r.UID}
	judged, err := judgeReview(ctx, f, r)
	switch {
	case err != nil:
		response.Result = httpStatus(http.StatusInternalServerError, metav1.StatusReasonInternalError, err.Error())
	case judged.Refused != "":
		response.Result = httpStatus(http.StatusForbidden, metav1.StatusReasonForbidden, judged.Refused)
	default:
		response.Allowed = true
	}
	response.Warnings = judged.Warnings
	return response
}

func httpStatus(code int32, reason metav1.StatusReason, message string) *metav1.Status {
	return &metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}
}

// judgeReview checks creations and updates of Applications. It allows all other requests.
func judgeReview(ctx context.Context, f Reader, r *admissionv1.AdmissionRequest) (Response, error) {
	if r.Kind.Group != api.Group || r.Kind.Kind != api.KindApplication || r.SubResource != "" {
		return Response{}, nil
	}
	var request Request
	var err error
	switch r.Operation {
	case admissionv1.Create:
	case admissionv1.Update:
		request.Old, err = decodeApplication(r.OldObject)
		if err != nil {
			return Response{}, err
		}
	default:
		return Response{}, nil
	}
	request.New, err = decodeApplication(r.Object)
	if err != nil {
		return Response{}, err
	}
	if request.New.Namespace == "" {
		request.New.Namespace = r.Namespace
	}
	return Judge(ctx, f, request)
}

func decodeApplication(raw runtime.RawExtension) (*api.Application, error) {
	a := &api.Application{}
	if err := json.Unmarshal(raw.Raw, a); err != nil {
		return nil, errors.New("the object is not a valid Application")
	}
	return a, nil
}
