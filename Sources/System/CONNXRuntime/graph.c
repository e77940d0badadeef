// Builds a graph from its nodes, constants, inputs and outputs.
#define _GNU_SOURCE
#include "binding.h"

char *ox_graph_create(const ox_library *library, ox_graph **result) {
    ox_graph *graph = calloc(1, sizeof *graph);
    graph->library = library;
    char *failure = ox_message(library, library->editor->CreateGraph(&graph->graph));
    if (failure) free(graph); else *result = graph;
    return failure;
}

void ox_graph_destroy(ox_graph *graph) {
    if (graph->graph) graph->library->api->ReleaseGraph(graph->graph);
    free(graph);
}

char *ox_graph_node(
    ox_graph *graph, const char *domain, const char *operation, const char *const *inputs, size_t input_count,
    const char *const *outputs, size_t output_count, const ox_attribute *attributes, size_t attribute_count
) {
    const ox_library *library = graph->library;
    enum { most = 16 };
    OrtOpAttr *list[most];
    OrtNode *node = NULL;
    if (attribute_count > most) return strdup("more than 16 attributes");
    size_t made = 0;
    char *failure = NULL;
    for (; made < attribute_count && !failure; made++) {
        const ox_attribute *each = attributes + made;
        list[made] = NULL;
        failure = ox_message(
            library, library->api->CreateOpAttr(each->name, each->data, each->count, (OrtOpAttrType)each->type, list + made));
    }
    if (!failure) {
        failure = ox_message(
            library, library->editor->CreateNode(
                operation, domain, outputs[0], inputs, input_count, outputs, output_count, list, attribute_count, &node));
    }
    // Nodes copy their attributes, but graphs take their nodes: unless that fails.
    for (size_t index = 0; index < made; index++) if (list[index]) library->api->ReleaseOpAttr(list[index]);
    if (failure) return failure;
    failure = ox_message(library, library->editor->AddNodeToGraph(graph->graph, node));
    if (failure) library->api->ReleaseNode(node);
    return failure;
}

static ONNXTensorElementDataType type_of(const ox_tensor *tensor) { return (ONNXTensorElementDataType)tensor->type; }

char *ox_value_over(const ox_library *library, const OrtMemoryInfo *memory, const ox_tensor *tensor, OrtValue **value) {
    return ox_message(
        library, library->api->CreateTensorWithDataAsOrtValue(
            memory, tensor->data, tensor->bytes, tensor->shape, tensor->rank, type_of(tensor), value));
}

/// An allocator that frees one block, and itself with it.
typedef struct {
    OrtAllocator allocator;
    /// Newer libraries have further functions here.
    void *later[8];
    const OrtMemoryInfo *memory;
} owner;

static void *no_allocation(OrtAllocator *self, size_t size) {
    (void)self, (void)size;
    return NULL;
}
static void release(OrtAllocator *self, void *data) {
    free(data);
    free(self);
}
static const OrtMemoryInfo *memory_of(const OrtAllocator *self) { return ((const owner *)self)->memory; }

/// A value over memory that is freed with it; freed at once by a failure.
static char *value_owning(const ox_library *library, const ox_tensor *tensor, OrtValue **value) {
    owner *owner = calloc(1, sizeof *owner);
    owner->allocator = (OrtAllocator){.version = 1, .Alloc = no_allocation, .Free = release, .Info = memory_of};
    owner->memory = library->memory;
    char *failure = ox_message(
        library, library->api->CreateTensorWithDataAndDeleterAsOrtValue(
            &owner->allocator, tensor->data, tensor->bytes, tensor->shape, tensor->rank, type_of(tensor), value));
    if (failure) release(&owner->allocator, tensor->data);
    return failure;
}

/// A value with a copy of the numbers.
static char *value_copying(const ox_library *library, const ox_tensor *tensor, OrtValue **value) {
    void *data = NULL;
    TRY(library->api->CreateTensorAsOrtValue(library->allocator, tensor->shape, tensor->rank, type_of(tensor), value));
    TRY(library->api->GetTensorMutableData(*value, &data));
    if (tensor->bytes) memcpy(data, tensor->data, tensor->bytes);
    return NULL;
}

char *ox_graph_constant(ox_graph *graph, const char *name, const ox_tensor *tensor, int is_owned) {
    const ox_library *library = graph->library;
    // The library infers shapes from small constants, so it wants to hold them itself.
    enum { smallest_external = 128 };
    int external = tensor->bytes >= smallest_external;
    OrtValue *value = NULL;
    char *failure = !external ? value_copying(library, tensor, &value)
                    : is_owned ? value_owning(library, tensor, &value)
                               : ox_value_over(library, library->memory, tensor, &value);
    if (!external && is_owned) free(tensor->data);
    if (!failure) failure = ox_message(library, library->editor->AddInitializerToGraph(graph->graph, name, value, external));
    if (failure && value) library->api->ReleaseValue(value);
    return failure;
}

static char *value_info(const ox_library *library, const char *name, const ox_tensor *type, OrtValueInfo **result) {
    OrtTensorTypeAndShapeInfo *shape = NULL;
    OrtTypeInfo *info = NULL;
    TRY(library->api->CreateTensorTypeAndShapeInfo(&shape));
    TRY(library->api->SetTensorElementType(shape, type_of(type)));
    TRY(library->api->SetDimensions(shape, type->shape, type->rank));
    TRY(library->editor->CreateTensorTypeInfo(shape, &info));
    TRY(library->editor->CreateValueInfo(name, info, result));
    library->api->ReleaseTypeInfo(info);
    library->api->ReleaseTensorTypeAndShapeInfo(shape);
    return NULL;
}

static char *set_ends(
    ox_graph *graph, OrtStatus *(*set)(OrtGraph *, OrtValueInfo **, size_t), const char *const *names, const ox_tensor *types,
    size_t count
) {
    const ox_library *library = graph->library;
    OrtValueInfo **infos = calloc(count, sizeof *infos);
    char *failure = NULL;
    for (size_t index = 0; index < count && !failure; index++) {
        failure = value_info(library, names[index], types + index, infos + index);
    }
    if (!failure) failure = ox_message(library, set(graph->graph, infos, count));
    for (size_t index = 0; index < count && failure; index++) {
        if (infos[index]) library->api->ReleaseValueInfo(infos[index]);
    }
    free(infos);
    return failure;
}

char *ox_graph_ends(
    ox_graph *graph, const char *const *inputs, const ox_tensor *input_types, size_t input_count,
    const char *const *outputs, const ox_tensor *output_types, size_t output_count
) {
    const OrtModelEditorApi *editor = graph->library->editor;
    char *failure = set_ends(graph, editor->SetGraphInputs, inputs, input_types, input_count);
    return failure ? failure : set_ends(graph, editor->SetGraphOutputs, outputs, output_types, output_count);
}
