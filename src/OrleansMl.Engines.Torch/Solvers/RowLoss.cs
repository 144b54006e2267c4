namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>A row's loss as a function of its scores, one an output, with what Newton's method needs of it.</summary>
internal abstract class RowLoss
{
    /// <summary>Scores of a row.</summary>
    public abstract int Outputs { get; }

    /// <summary>Whether the loss is a parabola: one step then solves it.</summary>
    public virtual bool IsQuadratic => false;

    /// <summary>The loss; <paramref name="scores"/> become its slopes, <paramref name="state"/> what <see cref="Curve"/> reads.</summary>
    public abstract double Slope(int row, Span<double> scores, Span<double> state);

    /// <summary>Turns a change of the scores into the change of the slopes.</summary>
    public abstract void Curve(int row, Span<double> change, ReadOnlySpan<double> state);

    /// <summary>Adds the second derivative by each score alone.</summary>
    public abstract void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums);
}
