using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Erasure;

/// <summary>A request log names its columns after the model's inputs, which are copies of columns that may have other names.</summary>
public static class LoggedColumns
{
    /// <summary>Gives a log's columns the names that they have in the model's training data. Two may then have the same.</summary>
    public static IReadOnlyList<DatasetColumn> Rename(
        IReadOnlyList<DatasetColumn> logged,
        IReadOnlyList<TensorSignature> inputs
    ) =>
        [
            .. logged.Select(column =>
            {
                var name = LookupKeys.ColumnOf(column.Name);
                return column with
                {
                    Name = inputs.FirstOrDefault(input => input.Name == name)?.Column ?? name,
                };
            }),
        ];
}
