using System.Numerics.Tensors;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>A trained correction of a frozen matrix: x · W becomes x · W + <paramref name="Scale"/> · x · down · up.</summary>
/// <param name="Matrix">The frozen matrix.</param>
/// <param name="IsTransposed">Whether the matrix is stored as outputs × inputs.</param>
/// <param name="Rank">The inner dimension of the two factors.</param>
/// <param name="Scale">The factor of the correction.</param>
public sealed record LoraAdapter(GraphWeight Matrix, bool IsTransposed, int Rank, float Scale)
{
    /// <summary>Returns the first factor, inputs × rank, which starts at random values.</summary>
    public GraphWeight Down() => Factor("lora_down", Matrix.Shape[IsTransposed ? 1 : 0], Rank);

    /// <summary>Returns the second factor, rank × outputs, which starts at zero.</summary>
    public GraphWeight Up() => Factor("lora_up", Rank, Matrix.Shape[IsTransposed ? 0 : 1]);

    /// <summary>Adds the correction to the matrix's values.</summary>
    public void MergeInto(Span<float> matrix, ReadOnlySpan<float> down, ReadOnlySpan<float> up)
    {
        var inputs = down.Length / Rank;
        var outputs = up.Length / Rank;
        var scaled = new float[down.Length];
        for (var i = 0; i < scaled.Length; i++)
            scaled[(i % Rank * inputs) + (i / Rank)] = Scale * down[i];

        // With both factors as rank × size, each stored row is a weighted sum of one factor's rows.
        var weights = IsTransposed ? up : scaled;
        var rows = IsTransposed ? scaled : up;
        var (height, width) = IsTransposed ? (outputs, inputs) : (inputs, outputs);
        var sum = new float[width];
        for (var row = 0; row < height; row++)
        {
            Array.Clear(sum);
            for (var k = 0; k < Rank; k++)
                TensorPrimitives.MultiplyAdd(
                    rows.Slice(k * width, width),
                    weights[(k * height) + row],
                    sum,
                    sum
                );

            var target = matrix.Slice(row * width, width);
            TensorPrimitives.Add(target, sum, target);
        }
    }

    private GraphWeight Factor(string role, params IReadOnlyList<long> shape) =>
        new($"{Matrix.Name}.{role}", $"{Matrix.Path}.{role}", shape);
}
