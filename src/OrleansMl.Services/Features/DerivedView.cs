using System.Collections.Concurrent;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Features that are computed of another view's, as these are at the asked moment.</summary>
/// <param name="columns">What it adds.</param>
/// <param name="of">The other view, all of it.</param>
/// <param name="prepare">Gets the expressions ready, one a column.</param>
internal sealed class DerivedView(
    IReadOnlyList<DatasetColumn> columns,
    JoinedView of,
    Func<IRowProgram> prepare
) : JoinedView(columns)
{
    private readonly ConcurrentBag<IRowProgram> _programs = [prepare()];

    public override string? Note => of.Note;

    public override async ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        CancellationToken stop
    )
    {
        var values = await of.ReadAsync(rows, stop);
        var program = _programs.TryTake(out var free) ? free : prepare();
        try
        {
            return program.Run(values, rows.Rows);
        }
        finally
        {
            _programs.Add(program);
        }
    }

    public override void Dispose()
    {
        foreach (var program in _programs)
            program.Dispose();
        of.Dispose();
    }
}
