using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>One input feature: its column, transform and encoder.</summary>
/// <param name="Name">The feature's name: the ONNX input, and the prefix of its parameters.</param>
/// <param name="Column">The dataset's column.</param>
/// <param name="Transform">Raw to what the encoder takes.</param>
/// <param name="Encoder">Ends in N×Width. Empty: the transform's output as it is.</param>
/// <param name="Width">Features that it gives to the combiner.</param>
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
