using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// The stored form of a block's <see cref="RowState"/>s. Each begins with two bits each for its stage, outcome and claims, and a bit for each
/// other field that it has. Times are differences from the previous row's.
/// </summary>
internal static class OutcomeFormat
{
    private const byte Format = 1;
    private const int TwoBits = 3;

    [Flags]
    private enum Fields
    {
        None = 0,
        Label = 1 << 6,
        Actual = 1 << 7,
        KnownAt = 1 << 8,
        NewWindow = 1 << 9,
        SameWindow = 1 << 10,
        IsInPredictionWindow = 1 << 11,
        IsByKey = 1 << 12,
        Reports = 1 << 13,
        IsDefault = 1 << 14,
        Query = 1 << 15,
        IsInSharedUnit = 1 << 16,
    }

    public static byte[] Write(IReadOnlyList<PredictionRecord> rows)
    {
        using var writer = new BlockWriter();
        writer.Write7BitEncodedInt(rows.Count);
        QualityPeriod? window = null;
        var known = 0L;
        foreach (var state in rows.Select(row => row.State))
        {
            var fields = FieldsOf(state, window);
            writer.Write7BitEncodedInt(
                (int)state.Stage | ((int)state.Outcome << 2) | (state.Claims << 4) | (int)fields
            );
            if (state.Label is { } label)
                writer.WriteText(label);
            if (state.Actual is { } actual)
                writer.WriteNumber(actual);
            if (state.Query is { } query)
                writer.WriteText(query);
            if (state.KnownAt is { } at)
                writer.WriteInteger(at - known);
            if (fields.HasFlag(Fields.NewWindow))
            {
                writer.WriteInteger(state.Window!.Begin);
                writer.WriteInteger(state.Window.Seconds);
            }

            if (fields.HasFlag(Fields.Reports))
                writer.Write7BitEncodedInt(state.Reports.Count);
            foreach (var report in state.Reports)
                writer.Write(report);

            known = state.KnownAt ?? known;
            window = state.Window ?? window;
        }

        return writer.ToArray(Format);
    }

    public static RowState[] Read(byte[] bytes)
    {
        using var reader = new BlockReader(bytes, Format);
        var states = new RowState[reader.Read7BitEncodedInt()];
        QualityPeriod? window = null;
        var known = 0L;
        for (var i = 0; i < states.Length; i++)
        {
            var bits = reader.Read7BitEncodedInt();
            var fields = (Fields)bits;
            states[i] = bits switch
            {
                (int)RowStage.Pending => RowState.Pending,
                (int)RowStage.Untracked => RowState.Untracked,
                _ => new((RowStage)(bits & TwoBits))
                {
                    Outcome = (RowOutcome)((bits >> 2) & TwoBits),
                    Claims = (bits >> 4) & TwoBits,
                    Label = fields.HasFlag(Fields.Label) ? reader.ReadText() : null,
                    Actual = fields.HasFlag(Fields.Actual) ? reader.ReadNumber() : null,
                    Query = fields.HasFlag(Fields.Query) ? reader.ReadText() : null,
                    KnownAt = fields.HasFlag(Fields.KnownAt) ? known + reader.ReadInteger() : null,
                    Window =
                        fields.HasFlag(Fields.NewWindow)
                            ? new(reader.ReadInteger(), (int)reader.ReadInteger())
                        : fields.HasFlag(Fields.SameWindow) ? window
                        : null,
                    Reports = fields.HasFlag(Fields.Reports) ? ReadReports(reader) : [],
                    IsInPredictionWindow = fields.HasFlag(Fields.IsInPredictionWindow),
                    IsInSharedUnit = fields.HasFlag(Fields.IsInSharedUnit),
                    IsDefault = fields.HasFlag(Fields.IsDefault),
                    IsByKey = fields.HasFlag(Fields.IsByKey),
                },
            };
            known = states[i].KnownAt ?? known;
            window = states[i].Window ?? window;
        }

        return states;
    }

    private static long[] ReadReports(BlockReader reader)
    {
        var reports = new long[reader.Read7BitEncodedInt()];
        for (var i = 0; i < reports.Length; i++)
            reports[i] = reader.ReadInt64();
        return reports;
    }

    private static Fields FieldsOf(RowState state, QualityPeriod? previous) =>
        If(state.Label is not null, Fields.Label)
        | If(state.Actual is not null, Fields.Actual)
        | If(state.Query is not null, Fields.Query)
        | If(state.KnownAt is not null, Fields.KnownAt)
        | If(
            state.Window is not null,
            state.Window == previous ? Fields.SameWindow : Fields.NewWindow
        )
        | If(state.Reports.Count > 0, Fields.Reports)
        | If(state.IsInPredictionWindow, Fields.IsInPredictionWindow)
        | If(state.IsInSharedUnit, Fields.IsInSharedUnit)
        | If(state.IsDefault, Fields.IsDefault)
        | If(state.IsByKey, Fields.IsByKey);

    private static Fields If(bool isPresent, Fields field) => isPresent ? field : Fields.None;
}
