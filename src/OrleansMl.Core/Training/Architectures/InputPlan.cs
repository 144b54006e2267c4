using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>One input feature: its column, transform and encoder.</summary>
/// <param name="Name">The feature's name: the ONNX input, and the prefix of its parameters.</param>
/// <param name="Transform">Converts raw values to the encoder's input.</param>
/// <param name="Encoder">The layers that produce N×Width; empty to pass the transform's output through.</param>
/// <param name="Width">The number of features passed to the combiner.</param>
public sealed record InputPlan(
    string Name,
    string Column,
    InputTransform Transform,
    IReadOnlyList<Layer> Encoder,
    int Width
)
{
    /// <summary>The column as its dataset describes it; null where nothing but the transform is known.</summary>
    public DatasetColumn? Source { get; init; }

    /// <summary>The value that replaces a missing one when rows are scored; see <see cref="Contracts.Models.TensorSignature.ImputedValue"/>.</summary>
    public string? ImputedValue { get; init; }

    /// <summary>The pretrained encoder as a model without heads, if every training step runs it; otherwise null.</summary>
    public ModelPlan? Tuning { get; init; }

    /// <summary>Returns the input's pretrained encoder if its embeddings are computed only once; otherwise null.</summary>
    public FrozenEncoder? FindFrozenEncoder() => Tuning is null ? FindEncoder() : null;

    /// <summary>Returns the version of the input's pretrained encoder, before any fine-tuning; null if it has none.</summary>
    public FrozenEncoder? FindEncoder() => (Transform as VectorTransform)?.Encoder;

    /// <summary>Returns the transform that is applied once per row, before training.</summary>
    public InputTransform RowTransform() => Tuning?.Inputs[0].Transform ?? Transform;
}
