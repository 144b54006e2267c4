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
        var (inputs, outputs) = (down.Length / Rank, up.Length / Rank);
        var row = new float[outputs];
        for (var input = 0; input < inputs; input++)
        {
            Array.Clear(row);
            for (var k = 0; k < Rank; k++)
            {
                var factor = Scale * down[(input * Rank) + k];
                for (var output = 0; output < outputs; output++)
                    row[output] += factor * up[(k * outputs) + output];
            }

            for (var output = 0; output < outputs; output++)
                matrix[IsTransposed ? (output * inputs) + input : (input * outputs) + output] +=
                    row[output];
        }
    }

    private GraphWeight Factor(string role, params IReadOnlyList<long> shape) =>
        new($"{Matrix.Name}.{role}", $"{Matrix.Path}.{role}", shape);
}
