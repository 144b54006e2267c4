using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Reads a view from an exact version of its table, through the same join as training.</summary>
/// <param name="views">Opens the view.</param>
/// <param name="view">The view with its table.</param>
/// <param name="features">The feature columns, all with the same keys.</param>
internal sealed class OfflineViewReader(
    FeatureViews views,
    ResolvedFeatureView view,
    IReadOnlyList<DatasetColumn> features
) : IViewReader
{
    private readonly DatasetColumn[] _keys =
    [
        .. features[0]
            .Feature!.Keys.Select(key => new DatasetColumn { Name = key, Kind = ColumnKind.Text }),
    ];

    private JoinedView? _joined;

    public async Task<IReadOnlyList<ColumnBatch>> ReadAsync(
        LookupRows rows,
        CancellationToken cancellationToken
    )
    {
        var joined = _joined ??= await views.JoinAsync(
            view,
            features,
            _keys,
            dataset: null,
            stored: null,
            cancellationToken
        );
        var reading = await DedicatedThread.RunAsync(
            () =>
                joined
                    .ReadAsync(CreateRequestRows(rows), new JoinCounts(), cancellationToken)
                    .AsTask(),
            cancellationToken
        );
        return await reading;
    }

    public void Dispose() => _joined?.Dispose();

    private FeatureRequestRows CreateRequestRows(LookupRows rows)
    {
        ColumnBatch[] keys = [.. rows.Keys.Select(key => new ColumnBatch { Texts = key })];
        if (rows.OwnTimes is not { } ownTimes)
            return new FeatureRequestRows(_keys, keys, rows.Count, rows.Times);

        var ownTime = new DatasetColumn
        {
            Name = features[0].Feature!.OwnEventTime!,
            Kind = ColumnKind.Date,
        };
        return new FeatureRequestRows(
            [.. _keys, ownTime],
            [.. keys, ownTimes],
            rows.Count,
            rows.Times
        );
    }
}
