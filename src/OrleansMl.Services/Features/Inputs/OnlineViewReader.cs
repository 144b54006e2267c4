using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Reads a view from the silo's published snapshot and the events that arrived since.</summary>
/// <param name="store">The snapshot.</param>
/// <param name="features">The features, all of one view and with the same keys.</param>
internal sealed class OnlineViewReader(FeatureStore store, IReadOnlyList<FeatureOrigin> features)
    : IViewReader
{
    /// <summary>Returns a column for each feature.</summary>
    public static ColumnBatch[] Read(
        ServedView view,
        IReadOnlyList<FeatureOrigin> features,
        LookupRows rows
    )
    {
        int[] requested = [.. features.Select(feature => view.View.PlaceOf(feature.Name))];
        var found = Array.ConvertAll(requested, place =>
            view.View.Features[place] is { Kind: ColumnKind.Text } text
                ? ColumnSink.Allocate(view.View.ColumnOf(text.Name), rows.Count)
                : ColumnBatch.Of(view.View.Features[place].Kind, rows.Count)
        );
        var sink = new ColumnSink(found);
        var key = new string?[rows.Keys.Count];
        for (var row = 0; row < rows.Count; row++)
        {
            // As in training, a row without a timestamp finds no key in a view that changes with time.
            var isUntimed = view.View.IsTimed && rows.Times.Missing?[row] == true;
            for (var i = 0; i < key.Length; i++)
                key[i] = isUntimed ? null : rows.Keys[i][row];
            sink.Row = row;
            view.Read(key, MomentOf(features[0], rows, row), requested, ref sink);
        }
        return found;
    }

    public async Task<IReadOnlyList<ColumnBatch>> ReadAsync(
        LookupRows rows,
        CancellationToken cancellationToken
    )
    {
        var served = await store.GetAsync([features[0].View], cancellationToken);
        return Read(served.Find(features[0].View), features, rows);
    }

    // The store owns the snapshot.
    public void Dispose() { }

    private static FeatureReadTime MomentOf(FeatureOrigin feature, LookupRows rows, int row)
    {
        var at = rows.Times.Integers![row];
        if (feature.OwnEventTime is null)
            return new FeatureReadTime(at);

        var own =
            rows.OwnTimes is { } times && times.Missing?[row] != true ? times.Integers![row] : at;
        return FeatureReadTime.Before(own, at);
    }
}
