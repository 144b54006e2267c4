using System.Runtime.CompilerServices;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Counts rows and their labels while a training reads them, because a query may be enumerated only once.</summary>
internal sealed class LabelCounts
{
    private object? _first;

    public long Rows { get; private set; }

    /// <summary>The rows that have a label.</summary>
    public long Labels { get; private set; }

    /// <summary>Whether two labels differ.</summary>
    public bool Vary { get; private set; }

    /// <summary>Whether all rows were read.</summary>
    public bool IsComplete { get; private set; }

    public async IAsyncEnumerable<TRow> CountAsync<TRow>(
        IEnumerable<TRow> rows,
        Func<TRow, object?> labelOf,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var source = rows as IAsyncEnumerable<TRow> ?? rows.ToAsyncEnumerable();
        await foreach (var row in source.WithCancellation(cancellationToken))
        {
            yield return row;
            Rows++;
            if (labelOf(row) is not { } label)
                continue;

            Labels++;
            Vary |= !label.Equals(_first ??= label);
        }

        IsComplete = true;
    }
}
