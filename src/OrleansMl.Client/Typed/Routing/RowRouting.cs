using System.Linq.Expressions;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed.Routing;

/// <summary>
/// Takes a request's routing key from its rows. Rows with different keys go in one request unless the traffic is split, which the cluster
/// reports by rejecting that request. They then go in one request per arm.
/// </summary>
internal sealed class RowRouting<TRow>(RowMember member)
{
    private const int MaxKeyLength = 200;

    // Saves the rejected request for as long as a split lasts.
    private volatile bool _wasSplit;

    public static RowRouting<TRow>? Of(RowMember? member) => member is null ? null : new(member);

    /// <exception cref="InvalidInputException">The property holds no single value, or reveals the label.</exception>
    public static RowMember? Select(LambdaExpression? selector, RowMember? label) =>
        selector is null ? null : ColumnRoles.SelectValue("RoutingKey", selector, label);

    /// <summary>Returns the key that the rows share, which may be null, or else <see cref="KeyedSplit.MixedKeys"/>.</summary>
    public string? KeyOf(IReadOnlyList<TRow> rows)
    {
        var key = KeyOf(rows[0]);
        for (var row = 1; row < rows.Count; row++)
        {
            if (KeyOf(rows[row]) != key)
                return KeyedSplit.MixedKeys;
        }

        return key;
    }

    /// <summary>Predicts rows with different keys, and returns the results in their order.</summary>
    /// <param name="predict">Sends one request with a key.</param>
    /// <param name="describe">Returns the model's current description.</param>
    public async ValueTask<T[]> PredictMixedAsync<T>(
        IReadOnlyList<TRow> rows,
        Func<IReadOnlyList<TRow>, string?, ValueTask<T[]>> predict,
        Func<Task<ModelDescription>> describe
    )
    {
        var arms = _wasSplit ? (await describe()).Split : null;
        if (arms is null)
        {
            _wasSplit = false;
            try
            {
                return await predict(rows, KeyedSplit.MixedKeys);
            }
            catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.Conflict)
            {
                _wasSplit = true;
                arms = (await describe()).Split;
            }
        }

        // Without arms, the split has just ended, or has not reached the describing silo.
        var split = arms is null ? null : new KeyedSplit(arms);
        var results = new T[rows.Count];
        foreach (
            var group in rows.Select((row, index) => (Row: row, Index: index, Key: KeyOf(row)))
                .GroupBy(each => each.Key is null ? null : split?.IndexOf(each.Key))
        )
        {
            var predicted = await predict([.. group.Select(each => each.Row)], group.First().Key);
            foreach (var (each, result) in group.Zip(predicted))
                results[each.Index] = result;
        }

        return results;
    }

    private string? KeyOf(TRow row)
    {
        // Guests and unsaved rows share their type's default, and must not all meet one version.
        var value = row is null ? null : member.Get(row);
        if (value is null or "" or 0 or 0L || Guid.Empty.Equals(value))
            return null;

        // The key travels in a header.
        var key = Cells.ToCategory(value);
        return key.Length > MaxKeyLength || key.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? Fingerprints.Of(key)
            : key;
    }
}
