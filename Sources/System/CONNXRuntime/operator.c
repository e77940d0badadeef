// The operator `Kernel` in the domain "i2vbench". It has one output, whose extents are its attribute `shape`, and hands its
// attribute `index` and the addresses of its tensors to `ox_kernels.start`.
#define _GNU_SOURCE
#include "binding.h"

enum { highest_rank = 8 };

struct ox_operator {
    /// It comes first, because ONNX Runtime passes its address to the functions below.
    OrtCustomOp description;
    OrtCustomOpDomain *domain;
    const OrtApi *api;
    const char *provider;
    ox_kernels kernels;
};

typedef struct {
    const ox_operator *operator;
    int64_t index;
    int64_t shape[highest_rank];
    size_t rank;
} node;

#define PASS_ON(...)                        \
    do {                                    \
        OrtStatus *status = (__VA_ARGS__);  \
        if (status) return status;          \
    } while (0)

static const ox_operator *operator_of(const OrtCustomOp *description) { return (const ox_operator *)description; }

static OrtStatus *create_node(const OrtCustomOp *description, const OrtApi *api, const OrtKernelInfo *info, void **result) {
    node made = {.operator = operator_of(description), .rank = highest_rank};
    PASS_ON(api->KernelInfoGetAttribute_int64(info, "index", &made.index));
    PASS_ON(api->KernelInfoGetAttributeArray_int64(info, "shape", made.shape, &made.rank));
    *result = memcpy(malloc(sizeof made), &made, sizeof made);
    return NULL;
}

static OrtStatus *run_node(void *state, OrtKernelContext *context) {
    const node *node = state;
    const OrtApi *api = node->operator->api;
    size_t count = 0;
    PASS_ON(api->KernelContext_GetInputCount(context, &count));
    // The first of an operation's two launches shares its parameter with the second, which has one operand more.
    void *operands[count + 2];
    operands[count + 1] = NULL;
    for (size_t index = 0; index < count; index++) {
        const OrtValue *input = NULL;
        PASS_ON(api->KernelContext_GetInput(context, index, &input));
        PASS_ON(api->GetTensorMutableData((OrtValue *)input, operands + index));
    }
    OrtValue *output = NULL;
    void *stream = NULL;
    PASS_ON(api->KernelContext_GetOutput(context, 0, node->shape, node->rank, &output));
    PASS_ON(api->GetTensorMutableData(output, operands + count));
    PASS_ON(api->KernelContext_GetGPUComputeStream(context, &stream));

    const ox_kernels *kernels = &node->operator->kernels;
    char *failure = kernels->start(kernels->state, node->index, operands, stream);
    OrtStatus *status = failure ? api->CreateStatus(ORT_FAIL, failure) : NULL;
    free(failure);
    return status;
}

/// Without shapes, the CUDA provider would not make later operations channels-last.
static OrtStatus *infer_shape(const OrtCustomOp *description, OrtShapeInferContext *context) {
    const ox_operator *operator = operator_of(description);
    const OrtApi *api = operator->api;
    const OrtOpAttr *attribute = NULL;
    OrtTensorTypeAndShapeInfo *info = NULL;
    int64_t shape[highest_rank];
    size_t bytes = 0;
    PASS_ON(api->ShapeInferContext_GetAttribute(context, "shape", &attribute));
    PASS_ON(api->ReadOpAttr(attribute, ORT_OP_ATTR_INTS, shape, sizeof shape, &bytes));
    PASS_ON(api->CreateTensorTypeAndShapeInfo(&info));
    OrtStatus *status = api->SetTensorElementType(info, (ONNXTensorElementDataType)operator->kernels.type);
    if (!status) status = api->SetDimensions(info, shape, bytes / sizeof *shape);
    if (!status) status = api->ShapeInferContext_SetOutputTypeShape(context, 0, info);
    api->ReleaseTensorTypeAndShapeInfo(info);
    return status;
}

static const char *name(const OrtCustomOp *description) { return "Kernel"; }
static const char *provider(const OrtCustomOp *description) { return operator_of(description)->provider; }
static ONNXTensorElementDataType type(const OrtCustomOp *description, size_t index) {
    return (ONNXTensorElementDataType)operator_of(description)->kernels.type;
}
static size_t one_parameter(const OrtCustomOp *description) { return 1; }
static int one(const OrtCustomOp *description) { return 1; }
static OrtCustomOpInputOutputCharacteristic variadic(const OrtCustomOp *description, size_t index) { return INPUT_OUTPUT_VARIADIC; }
static OrtCustomOpInputOutputCharacteristic required(const OrtCustomOp *description, size_t index) { return INPUT_OUTPUT_REQUIRED; }
static OrtMemType on_device(const OrtCustomOp *description, size_t index) { return OrtMemTypeDefault; }

static const OrtCustomOp description = {
    .version = OX_API_VERSION, .GetName = name, .GetExecutionProviderType = provider,
    .GetInputTypeCount = one_parameter, .GetInputType = type, .GetInputCharacteristic = variadic, .GetInputMemoryType = on_device,
    .GetVariadicInputMinArity = one, .GetVariadicInputHomogeneity = one,
    .GetOutputTypeCount = one_parameter, .GetOutputType = type, .GetOutputCharacteristic = required,
    .GetVariadicOutputMinArity = one, .GetVariadicOutputHomogeneity = one,
    .InferOutputShapeFn = infer_shape, .CreateKernelV2 = create_node, .KernelComputeV2 = run_node, .KernelDestroy = free,
};

char *ox_operator_add(const ox_library *library, OrtSessionOptions *options, const ox_settings *settings, ox_operator **result) {
    ox_operator *operator = *result = malloc(sizeof *operator);
    *operator = (ox_operator){
        .description = description, .api = library->api, .kernels = settings->kernels,
        .provider = settings->provider ? "CUDAExecutionProvider" : "CPUExecutionProvider",
    };
    TRY(library->api->CreateCustomOpDomain(OX_KERNEL_DOMAIN, &operator->domain));
    TRY(library->api->CustomOpDomain_Add(operator->domain, &operator->description));
    TRY(library->api->AddCustomOpDomain(options, operator->domain));
    return NULL;
}

void ox_operator_destroy(ox_operator *operator) {
    if (operator && operator->domain) operator->api->ReleaseCustomOpDomain(operator->domain);
    free(operator);
}
