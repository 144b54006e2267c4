using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>A version's configuration in the protocol's format, including batching. Shapes are complete, so the maximum batch size is reported as 0.</summary>
/// <param name="Batching">The batching policy, or null if requests are never batched.</param>
/// <param name="Unbatched">The detected reason why requests cannot be batched, or empty.</param>
/// <param name="Sequences">The sequence policy, or null if sequences are disabled.</param>
/// <param name="IsCached">Whether responses to identical requests are cached.</param>
internal sealed record ModelConfiguration(
    ModelVersionId Version,
    ModelSignature Signature,
    BatchingPolicy? Batching,
    string Unbatched = "",
    SequencePolicy? Sequences = null,
    bool IsCached = false
)
{
    public const string Platform = "onnxruntime_onnx";
    public const string Backend = "onnxruntime";

    /// <summary>Informational parameters for clients: how to interpret the outputs, and why requests are not batched.</summary>
    public IReadOnlyDictionary<string, string> Parameters
    {
        get
        {
            var parameters = new Dictionary<string, string>();
            if (Signature.ClassLabels.Count > 0)
                parameters["class_labels"] = string.Join('\n', Signature.ClassLabels);
            if (Unbatched.Length > 0)
                parameters["unbatched"] = Unbatched;
            return parameters;
        }
    }

    /// <summary>
    /// Converts a shape to the protocol's format. The protocol cannot express an arbitrary rank, so that is reported as one dynamic dimension,
    /// which is also valid.
    /// </summary>
    public static IReadOnlyList<long> ShapeOf(TensorSignature tensor) =>
        tensor.AnyRank ? [-1] : tensor.Shape;

    /// <summary>Returns a datatype's name in model configurations.</summary>
    public static string TypeName(string datatype) =>
        datatype == "BYTES" ? "TYPE_STRING" : $"TYPE_{datatype}";

    /// <summary>Builds the configuration from a route snapshot.</summary>
    public static ModelConfiguration Of(ModelVersionSnapshot version, RouteSnapshot snapshot)
    {
        var policy = snapshot.Serving.Policy;
        var batching = policy.Batching ?? BatchingPolicy.Default;
        var obstacle = BatchShapes.FindBatchingObstacle(version.Signature) ?? "";
        var unbatched =
            obstacle.Length > 0 || batching.AssumeIndependentRows
                ? obstacle
                : version.Unbatched ?? "";
        return new(
            version.Id,
            version.Signature,
            unbatched.Length == 0 && batching.Enabled ? batching : null,
            unbatched,
            policy.Sequences,
            snapshot.Cache is not null
        );
    }

    /// <summary>The sequence states paired with their inputs, omitting those that this version lacks.</summary>
    public IEnumerable<(SequenceStateSpec State, TensorSignature Input)> States =>
        from state in Sequences?.States ?? []
        join input in Signature.Inputs on state.Input equals input.Name
        select (state, input);
}
