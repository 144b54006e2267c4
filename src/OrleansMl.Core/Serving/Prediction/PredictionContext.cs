using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>What a task knew when it computed a request's last input, and needs again to score the prediction.</summary>
public abstract class PredictionContext
{
    // Requests are wire records and the graph fixes the input's layout, so neither has a place for this.
    private static readonly ConditionalWeakTable<InferenceTensor, PredictionContext> ByInput = [];

    /// <summary>The task that computed the input.</summary>
    public abstract TaskDescriptor Descriptor { get; }

    /// <summary>The approximate memory that only this context keeps alive.</summary>
    public abstract long Bytes { get; }

    /// <summary>Returns a request's context; null unless the cluster computed its last input.</summary>
    public static PredictionContext? Find(InferenceRequest request) =>
        request.Inputs is [.., var last] && ByInput.TryGetValue(last, out var context)
            ? context
            : null;

    /// <summary>Remembers a context for as long as the computed input lives.</summary>
    protected static void Attach(InferenceTensor input, PredictionContext context) =>
        ByInput.Add(input, context);
}
