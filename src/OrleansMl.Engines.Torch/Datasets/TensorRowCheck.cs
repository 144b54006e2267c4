using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Finds the rows whose faults padding would hide: empty tensors, and lengths that differ where the graph needs them equal.</summary>
internal sealed class TensorRowCheck(ModelPlan plan)
{
    private readonly int[] _inputs =
    [
        .. Enumerable
            .Range(0, plan.Inputs.Count)
            .Where(i => plan.Inputs[i].Transform is TensorTransform),
    ];

    /// <summary>The axes of each dimension that several inputs share.</summary>
    private readonly List<(int Input, int Axis)[]> _shared =
    [
        .. plan
            .Inputs.SelectMany(
                (input, i) =>
                    (input.Transform as TensorTransform)?.Dimensions.Select(
                        (name, axis) => (Name: name, Place: (i, axis))
                    ) ?? []
            )
            .Where(dimension => dimension.Name.Length > 0)
            .GroupBy(
                dimension => dimension.Name,
                dimension => dimension.Place,
                StringComparer.Ordinal
            )
            .Select(places => places.ToArray()),
    ];

    /// <param name="columns">The values of the plan's inputs.</param>
    /// <param name="row">The row's position in the batch.</param>
    /// <param name="place">Its position in the dataset.</param>
    /// <exception cref="InvalidInputException">The row cannot be trained on.</exception>
    public void Check(IReadOnlyList<ColumnBatch> columns, int row, long place)
    {
        foreach (var input in _inputs)
        {
            if (columns[input].Tensors![row] is not { Length: > 0 })
                throw new InvalidInputException(
                    $"Column '{plan.Inputs[input].Column}' is empty in row {place} of the dataset. Import the dataset without such rows."
                );
        }

        foreach (var axes in _shared)
        foreach (var other in axes.AsSpan(1))
        {
            var expected = columns[axes[0].Input].Tensors![row]!.Shape[axes[0].Axis];
            var length = columns[other.Input].Tensors![row]!.Shape[other.Axis];
            if (length != expected)
                throw new InvalidInputException(
                    $"In row {place} of the dataset, '{plan.Inputs[axes[0].Input].Column}' has the length {expected}, but '{plan.Inputs[other.Input].Column}' has {length}. The graph needs them equal."
                );
        }
    }
}
