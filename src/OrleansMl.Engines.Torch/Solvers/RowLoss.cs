namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>A row's loss as a function of its per-output scores, with the derivatives for Newton's method.</summary>
internal abstract class RowLoss
{
    /// <summary>The number of scores per row.</summary>
    public abstract int Outputs { get; }

    /// <summary>Whether the loss is quadratic, so that one step solves it.</summary>
    public virtual bool IsQuadratic => false;

    /// <summary>Returns the loss, replaces <paramref name="scores"/> with their gradient, and fills <paramref name="state"/> for <see cref="HessianVectorProduct"/>.</summary>
    public abstract double LossAndGradient(int row, Span<double> scores, Span<double> state);

    /// <summary>Multiplies a score change by the row's Hessian, in place.</summary>
    public abstract void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    );

    /// <summary>Adds the diagonal of the row's Hessian.</summary>
    public abstract void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums);
}
