using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>Votes on the rows whose key occurs in another table. A key with a missing value matches nothing.</summary>
/// <param name="keys">The key columns of the labeled rows.</param>
/// <param name="table">The table's key columns, followed by its column of classes if <paramref name="vote"/> is null.</param>
/// <param name="vote">The class for every row that is found.</param>
/// <param name="classes">The classes.</param>
internal sealed class LookupVoter(
    IReadOnlyList<DatasetColumn> keys,
    IReadOnlyList<DatasetColumn> table,
    short? vote,
    LabelClasses classes
) : Voter
{
    private readonly Dictionary<RowId, short> _votes = [];

    /// <summary>Adds rows of the table.</summary>
    /// <exception cref="InvalidInputException">The table gives two classes for one key.</exception>
    public void Add(DatasetBatch batch)
    {
        var values = new short[batch.Rows];
        if (vote is { } always)
            Array.Fill(values, always);
        else
            classes.Convert(table[^1], batch.Columns[^1], none: null, values);

        DatasetColumn[] match = [.. table.Take(keys.Count)];
        var ids = RowId.Of(match, batch.Columns, batch.Rows);
        for (var row = 0; row < batch.Rows; row++)
        {
            string?[] key =
            [
                .. match.Select((column, i) => RowId.TextOf(column, batch.Columns[i], row)),
            ];
            if (values[row] < 0 || key.Contains(null) || _votes.TryAdd(ids[row], values[row]))
                continue;

            if (_votes[ids[row]] != values[row])
                throw new InvalidInputException(
                    $"The lookup dataset has two classes for the key '{string.Join(", ", key)}': '{classes.Names[_votes[ids[row]]]}' and '{classes.Names[values[row]]}'. Keep one class per key."
                );
        }
    }

    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        var ids = RowId.Of(keys, columns, votes.Length);
        for (var row = 0; row < votes.Length; row++)
            votes[row] = _votes.GetValueOrDefault(ids[row], LabelClasses.None);

        return 0;
    }
}
