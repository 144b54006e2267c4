using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>A version's configuration in the protocol's words: full shapes, so that its largest batch is 0, and how calls are run together.</summary>
/// <param name="Version">The version.</param>
/// <param name="Signature">What it takes and gives.</param>
/// <param name="Batching">How calls are run together; null: never.</param>
/// <param name="Unbatched">Why they never are, where that was found out; empty: nothing was found.</param>
/// <param name="Sequences">How sequences are kept; null: not at all.</param>
/// <param name="IsCached">Whether answers are kept for equal calls.</param>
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

    /// <summary>The parameters that clients may show: how the model's outputs are read, and why its calls run one by one.</summary>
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

    /// <summary>A shape in the protocol's words, which have none for "any number of dimensions": one of any length is allowed, too.</summary>
    public static IReadOnlyList<long> ShapeOf(TensorSignature tensor) =>
        tensor.AnyRank ? [-1] : tensor.Shape;

    /// <summary>A datatype as configurations name it.</summary>
    public static string TypeName(string datatype) =>
        datatype == "BYTES" ? "TYPE_STRING" : $"TYPE_{datatype}";

    /// <summary>Puts it together from a route's snapshot.</summary>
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

    /// <summary>The pieces of a sequence's state with the inputs that take them; those that this version lacks are left out.</summary>
    public IEnumerable<(SequenceStateSpec State, TensorSignature Input)> States =>
        from state in Sequences?.States ?? []
        join input in Signature.Inputs on state.Input equals input.Name
        select (state, input);
}
