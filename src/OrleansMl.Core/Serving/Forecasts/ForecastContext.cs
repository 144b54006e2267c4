using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>The series, origin and step of a request's rows. Scoring needs them, and the outputs do not show them.</summary>
public sealed class ForecastContext : PredictionContext
{
    private readonly ForecastRow[] _rows;

    private ForecastContext(ForecastPlan plan, ForecastRow[] rows, SeriesTable? sent)
    {
        Plan = plan;
        _rows = rows;
        SentHistory = sent;
    }

    /// <summary>Each row's caveats about its history; null if no row has any.</summary>
    private string[]? Notes { get; init; }

    public ForecastPlan Plan { get; }

    /// <summary>The history that the caller sent; null if it is the dataset's.</summary>
    public SeriesTable? SentHistory { get; }

    /// <summary>The observations behind <see cref="SentHistory"/>, for a shadow to read.</summary>
    public SentObservations? Sent { get; private init; }

    public override TaskDescriptor Descriptor => TaskRegistry.Get(FeatureType.Forecast);

    public override long Bytes =>
        ((long)_rows.Length * Unsafe.SizeOf<ForecastRow>())
        + ((SentHistory?.Steps ?? 0) * sizeof(double))
        + (Sent?.Bytes ?? 0);

    /// <summary>Computes a request's last input, and remembers its context for as long as the tensor lives.</summary>
    /// <param name="sent">The observations from which the table was built; null if it is the dataset's.</param>
    /// <param name="inputs">The other inputs, to note implausible known values in each row.</param>
    /// <exception cref="InvalidInputException">A row cannot be forecast.</exception>
    public static InferenceTensor CreateInput(
        ForecastPlan plan,
        SeriesTable table,
        IEnumerable<(string Key, long Time)> rows,
        SentObservations? sent,
        IReadOnlyList<InferenceTensor>? inputs = null
    )
    {
        var features = new HistoryFeatures(plan, table);
        ForecastRow[] located = [.. rows.Select(row => features.Locate(row.Key, row.Time))];
        var history = features.ToTensor(located);
        var notes = located
            .Select(row => row.Key)
            .Distinct()
            .ToDictionary(key => key, table.NoteOn);
        var closed = new ClosedSteps(table);
        var byRow = Array.ConvertAll(located, row =>
            closed.Contains(row.Key, row.Index)
                ? $"{NoteClosed(row)} {notes[row.Key]}".Trim()
                : notes[row.Key]
        );
        var unusual = RequestedValues.FindNotes(
            plan,
            table,
            Array.ConvertAll(located, row => row.Key),
            inputs ?? []
        );
        for (var i = 0; i < byRow.Length; i++)
        {
            if (unusual[i] is { } added)
                byRow[i] = $"{added} {byRow[i]}".Trim();
        }
        Attach(
            history,
            new ForecastContext(plan, located, sent is null ? null : table)
            {
                Sent = sent,
                Notes = byRow.Any(note => note.Length > 0) ? byRow : null,
            }
        );
        return history;

        string NoteClosed(ForecastRow row) =>
            plan.AssumesGaps
                ? throw new InvalidInputException(
                    $"{SeriesTable.Describe(row.Key)} usually has no row at this time of the week, as if closed: {table.Grid.Format(table.Grid.TimeOf(row.Index))}. Leave out such steps. {MissingSteps.DescribeChoice(plan)}"
                )
                : ClosedSteps.Note;
    }

    /// <summary>Returns a request's context; null unless the cluster computed a history for it.</summary>
    public static ForecastContext? Of(InferenceRequest request) => Find(request) as ForecastContext;

    /// <summary>Adds the history's caveats to the notes of a response. The graph knows only fixed texts.</summary>
    /// <param name="output">The name of the forecast's first output.</param>
    public InferenceResponse AddNotes(InferenceResponse response, string output)
    {
        if (Notes is not { } notes)
            return response;

        var name = ForecastPlan.OutputsAfter(output).Note;
        return response with
        {
            Outputs =
            [
                .. response.Outputs.Select(tensor => tensor.Name == name ? Extend(tensor) : tensor),
            ],
        };

        InferenceTensor Extend(InferenceTensor tensor) =>
            tensor with
            {
                Data = TensorValues.OfTexts(
                    notes.Zip(SeriesKeys.TextsOf(tensor), (added, own) => $"{added} {own}".Trim())
                ),
            };
    }

    /// <summary>Adds each row's step, window and scale to its prediction.</summary>
    /// <param name="table">The series that give the scale, on a grid with the same times; null if they are unavailable.</param>
    public IReadOnlyList<PredictedValue> AddTo(
        IReadOnlyList<PredictedValue> values,
        SeriesTable? table
    )
    {
        var grid = table?.Grid ?? Plan.Grid!;
        var offset = grid.OffsetOf(Plan.Grid!) ?? 0;
        var windows = new WindowScales(grid, table);
        return
        [
            .. values.Zip(_rows, (value, row) =>
                windows.AddTo(value, row with { Origin = row.Origin + offset })
            ),
        ];
    }
}
