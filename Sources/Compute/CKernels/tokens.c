/* Choices of the next token from a row of logits, in the order and rounding of plain loops: the same for every tier. */
#include <math.h>

#include "CKernels.h"

double ck_exponential_sum(const float *logits, size_t count, size_t without, float *highest) {
    float top = -INFINITY;
    for (size_t i = 0; i < count; i++) {
        if (i != without && logits[i] > top) top = logits[i];
    }
    double sum = 0;
    /* In a small checkpoint, all tokens that it was not trained on have one logit. */
    float previous = NAN, term = 0;
    for (size_t i = 0; i < count; i++) {
        if (i == without) continue;
        if (logits[i] != previous) {
            previous = logits[i];
            term = expf(previous - top);
        }
        sum += term;
    }
    *highest = top;
    return sum;
}

size_t ck_best_tokens(const float *logits, size_t count, size_t without, float highest, float normalizer, float start,
                      size_t wanted, int32_t *tokens, float *scores) {
    size_t found = 0;
    for (size_t i = 0; i < count; i++) {
        const float score = logits[i] - highest - normalizer + start;
        /* Most tokens stop here. */
        if (i == without || (found == wanted && !(score > scores[wanted - 1]))) continue;
        size_t place = found < wanted ? found++ : wanted - 1;
        for (; place > 0 && scores[place - 1] < score; place--) {
            tokens[place] = tokens[place - 1];
            scores[place] = scores[place - 1];
        }
        tokens[place] = (int32_t)i;
        scores[place] = score;
    }
    return found;
}
