namespace OrleansMl.Core.Datasets.Expressions;

/// <summary>Compiled row expressions. Not thread-safe.</summary>
public interface IRowProgram : IDisposable
{
    /// <summary>Evaluates the expressions on a batch, returning one column per expression.</summary>
    /// <exception cref="Contracts.InvalidInputException">A result does not match its expression's kind.</exception>
    IReadOnlyList<ColumnBatch> Run(IReadOnlyList<ColumnBatch> columns, int rows);
}
