using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Attention and rotary position embeddings.</summary>
internal static class AttentionOperators
{
    public static Tensor[] Attention(NodeCall op)
    {
        var query = ToHeads(op[0], op.Int("q_num_heads"));
        var key = WithPast(op, 1);
        var value = WithPast(op, 2);
        var group = query.shape[1] / key.shape[1];
        var (keys, values) =
            group > 1
                ? (key.repeat_interleave(group, 1), value.repeat_interleave(group, 1))
                : (key, value);
        var q = op.Lower(query);
        var k = op.Lower(keys);
        var v = op.Lower(values);
        var scale = op.Float("scale", 1 / Math.Sqrt(q.shape[3]));

        var isPlainCausal = op.Flag("is_causal") && !op.Has(3) && !op.Has(4) && !op.Has(6);
        var (y, scores) =
            op.Wants(3) || op.Float("softcap", 0) != 0
                ? AttendInSteps(op, q, k, v, scale, MaskOf(op, q, k))
                : (
                    Attend(
                        q,
                        k,
                        v,
                        scale,
                        isPlainCausal ? null : MaskOf(op, q, k),
                        dropout: 0,
                        isPlainCausal
                    ),
                    null
                );
        y = op[0].ndim == 3 ? y.transpose(1, 2).flatten(2) : y;
        return scores is null ? [y, key, value] : [y, key, value, scores];
    }

    public static Tensor RotaryEmbedding(NodeCall op)
    {
        var x = ToHeads(op[0], op.Int("num_heads"));
        var size = x.shape[3];
        var rotated = op.Int("rotary_embedding_dim") is > 0 and var given ? given : size;
        var cos = Angles(1);
        var sin = Angles(2);

        // The pair's two members are neighbors, or half of the rotated width apart.
        var pairAxis = op.Flag("interleaved") ? 4 : 3;
        var pairs = x.narrow(3, 0, rotated)
            .unflatten(3, pairAxis == 4 ? [rotated / 2, 2] : [2, rotated / 2]);
        var first = pairs.select(pairAxis, 0);
        var second = pairs.select(pairAxis, 1);
        var y = stack([(first * cos) - (second * sin), (first * sin) + (second * cos)], pairAxis)
            .flatten(3);
        if (rotated < size)
            y = cat([y, x.narrow(3, rotated, size - rotated)], 3);
        return op[0].ndim == 3 ? y.transpose(1, 2).flatten(2) : y;

        Tensor Angles(int input)
        {
            var table = op[input];
            if (op.Has(3))
                table = table
                    .index_select(
                        0,
                        IndexOperators.Resolve(op, op.Value(3).Tensor, table.shape[0]).reshape(-1)
                    )
                    .unflatten(0, op[3].shape);
            return table.narrow(-1, 0, rotated / 2).unsqueeze(-3);
        }
    }

    /// <summary>Runs LibTorch's fused attention on tensors of shape [batch, heads, sequence, size]. The mask is added to the scores.</summary>
    internal static Tensor Attend(
        Tensor q,
        Tensor k,
        Tensor v,
        double scale,
        Tensor? mask,
        double dropout,
        bool isCausal = false
    )
    {
        // TorchSharp offers only the standard scale.
        var correction = scale * Math.Sqrt(q.size(3));
        if (Math.Abs(correction - 1) > 1e-6)
            q *= correction;

        if (mask is not null)
        {
            // FP32's lowest number would become infinite in BF16.
            mask =
                q.dtype is ScalarType.BFloat16
                    ? mask.Widened().clamp_min(-1e38).to(q.dtype)
                    : mask.to(q.dtype);
            mask = mask.expand([.. Enumerable.Repeat(1L, 4 - (int)mask.ndim), .. mask.Sizes()]);
        }
        return F.scaled_dot_product_attention(
            Dense(q),
            Dense(k),
            Dense(v),
            mask,
            dropout,
            isCausal
        );

        // Otherwise LibTorch falls back to a kernel that keeps all scores.
        static Tensor Dense(Tensor x) => x.stride(3) == 1 ? x : x.contiguous();
    }

    private static (Tensor Output, Tensor? Scores) AttendInSteps(
        NodeCall op,
        Tensor q,
        Tensor k,
        Tensor v,
        double scale,
        Tensor? mask
    )
    {
        var products = MatrixOperators.Multiply(q, k.transpose(2, 3)).Widened() * scale;
        var masked = mask is null ? products : products + mask;
        var capped = op.Float("softcap", 0) is not 0 and var cap
            ? (masked / cap).tanh() * cap
            : masked;
        var probabilities = capped.softmax(3);
        Tensor[] stages = [products, masked, capped, probabilities];
        return (
            MatrixOperators.Multiply(probabilities.to(v.dtype), v),
            stages[op.Int("qk_matmul_output_mode")]
        );
    }

    private static Tensor ToHeads(Tensor x, long heads) =>
        x.ndim switch
        {
            3 => x.unflatten(2, heads, x.shape[2] / heads).transpose(1, 2),
            4 => x,
            _ => throw new InvalidInputException("Expected 3 or 4 dimensions."),
        };

    private static Tensor WithPast(NodeCall op, int input)
    {
        var current = ToHeads(op[input], op.Int("kv_num_heads"));
        return op.Optional(input + 3) is { } past ? cat([past, current], 2) : current;
    }

    /// <summary>Combines the node's mask, causality and key lengths into one additive mask; null if it has none of them.</summary>
    private static Tensor? MaskOf(NodeCall op, Tensor q, Tensor k)
    {
        var queries = q.shape[2];
        var keys = k.shape[2];
        var positions = arange(keys, ScalarType.Int64, op.Device);
        List<Tensor> terms = [];
        if (op.Optional(3) is { } given)
        {
            var term = given.dtype is ScalarType.Bool ? Hide(given.logical_not()) : given;
            var missing = term.shape[^1] == 1 ? 0 : keys - term.shape[^1];
            terms.Add(ShapeOperators.PadLast(term, [0], [missing], double.NegativeInfinity));
        }
        if (op.Flag("is_causal"))
        {
            var past = op.Has(4) ? op[4].shape[2] : 0;
            terms.Add(
                Hide(
                    positions.gt(
                        arange(past, past + queries, ScalarType.Int64, op.Device).unsqueeze(1)
                    )
                )
            );
        }
        if (op.Optional(6) is { } lengths)
            terms.Add(Hide(positions.ge(lengths.reshape(-1, 1, 1, 1))));
        return terms.Count == 0 ? null : terms.Aggregate((sum, term) => sum + term);

        static Tensor Hide(Tensor isHidden) =>
            zeros_like(isHidden, ScalarType.Float32).masked_fill(isHidden, double.NegativeInfinity);
    }
}
