using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Turns a request for a series' next steps into the rows of a prediction, and the prediction into its response.</summary>
public sealed class NextSteps
{
    /// <summary>The most observations that a caller may send.</summary>
    private const int MaxHistory = 100_000;

    private const int MaxNamedSteps = 3;
    private const int MaxQuotedLength = 60;

    private readonly ForecastPlan _plan;
    private readonly ModelSignature _signature;
    private readonly ForecastRequest _request;
    private readonly List<TensorSignature> _covariates;

    private readonly int _steps;
    private string[][] _cells = [];
    private string? _caveat;
    private SentObservations? _sent;

    /// <summary>Validates a request.</summary>
    /// <exception cref="InvalidInputException">The request does not fit the model.</exception>
    public NextSteps(ForecastPlan plan, ModelSignature signature, ForecastRequest request)
    {
        _plan = plan;
        _signature = signature;
        _request = request;
        _covariates = [.. signature.Inputs.Skip(plan.Keys.Count).SkipLast(1)];
        _steps = request.Steps ?? request.Known?.Count ?? plan.Horizon;
        if (_steps < 1 || _steps > plan.Horizon)
            throw new InvalidInputException(
                $"steps: expected 1 to {plan.Horizon}, the model's horizon, got {_steps}."
            );
        if (
            (request.Known?.Count ?? (_covariates.Count > 0 ? 0 : _steps)) != _steps
            || request.Known?.Contains(null!) is true
        )
            throw new InvalidInputException(
                $"known: expected the values of {NamesOf(_covariates)} for each of the {_steps} steps, got {request.Known?.Count(row => row is not null) ?? 0}."
            );

        RequireColumns("series", request.Series?.Keys ?? [], [.. plan.SeriesInputs()]);
        RequireColumns("known", request.Known?.SelectMany(row => row.Keys) ?? [], _covariates);
        Key = SeriesTable.KeyOf(
            WriteSeries(rows: 1).Select(tensor => SeriesKeys.TextsOf(tensor)[0])
        );
    }

    /// <summary>The series' key.</summary>
    public string Key { get; }

    /// <summary>Returns the history that the caller sent, as a table; null if there is none.</summary>
    public SeriesTable? ReadHistory()
    {
        if (_request.History is not { } history)
            return null;
        if (
            history.Count is 0 or > MaxHistory
            || history.Any(each => each is null || !double.IsFinite(each.Value))
        )
            throw new InvalidInputException(
                $"history: expected 1 to {MaxHistory:N0} observations, each with a time and a finite value. Leave out unknown values."
            );

        RequireKnownColumns(history);
        var times = ReadTimes([.. history.Select(each => each.Time)]);
        Func<long, long> toLocal = times.All(time => time % TimeGrid.Day == 0)
            ? _plan.Grid!.ToLocalStep
            : _plan.Grid!.ToLocal;
        _sent = new(Key, [.. times.Select(toLocal)], history);
        var table = _sent.ToTable(_plan);
        MissingSteps.CheckSent(_plan, table);
        return table;
    }

    /// <summary>Creates the prediction request, with one row per step.</summary>
    public InferenceRequest ToRequest(SeriesTable table)
    {
        var grid = _plan.Grid!;
        _caveat = table.Caveats[Key].FirstOrDefault(note => note.IsForNextSteps)?.Text;
        var steps = ListSteps(table);
        _cells = [.. steps.Select(step => grid.WriteCells(grid.TimeOf(step.Index), step.Instant))];
        InferenceTensor[] known =
        [
            .. _covariates.Select(input =>
                ToTensor(
                    "known",
                    input,
                    steps.Select(step =>
                        _request.Known![step.Row].GetValueOrDefault(ColumnOf(input))
                    )
                )
            ),
        ];
        var notes = RequestedValues.FindNotes(_plan, table, [.. steps.Select(_ => Key)], known);
        if (Array.Find(notes, note => note is not null) is { } unusual)
            _caveat += $" {unusual}";

        return new InferenceRequest
        {
            Inputs =
            [
                .. _plan
                    .TimeInputs()
                    .Select(
                        (input, i) => ToTensor("time", input, _cells.Select(cells => cells[i]))
                    ),
                .. WriteSeries(steps.Count),
                .. known,
                ForecastContext.CreateInput(
                    _plan,
                    table,
                    steps.Select(step => (Key, grid.TimeOf(step.Index))),
                    _sent
                ),
            ],
        };
    }

    /// <summary>Reads the prediction of <see cref="ToRequest"/>, and releases it.</summary>
    public SeriesForecast ToForecast(InferenceResponse response)
    {
        var outputs = _signature
            .Outputs.Select(output => response.Outputs.First(tensor => tensor.Name == output.Name))
            .ToList();
        var values = TensorValues.Numbers(outputs[0]);
        var lower = TensorValues.Numbers(outputs[1]);
        var upper = TensorValues.Numbers(outputs[2]);
        var note = $"{_caveat} {SeriesKeys.TextsOf(outputs[3])[0]}".Trim();
        response.Release();

        return new SeriesForecast
        {
            Model = response.Model,
            Version = response.Version,
            Interval = _plan.Interval,
            Points =
            [
                .. _cells.Select(
                    (cells, i) =>
                        new ForecastPoint
                        {
                            Time = string.Join('-', cells),
                            Value = values[i],
                            Lower = lower[i],
                            Upper = upper[i],
                        }
                ),
            ],
            Note = note.Length == 0 ? null : note,
            PredictionId = response.PredictionId?.ToString(),
        };
    }

    /// <summary>Returns the steps to forecast with their times in UTC and their rows of known values, and extends the caveat by those that are left out.</summary>
    private List<(long Index, long Instant, int Row)> ListSteps(SeriesTable table)
    {
        var grid = _plan.Grid!;
        var last = new HistoryFeatures(_plan, table).LastOf(Key);
        var steps = Enumerable
            .Range(1, _plan.Horizon)
            .SelectMany(
                step => InstantsOf(grid.TimeOf(last + step)),
                (step, instant) => (Index: last + step, Instant: instant)
            )
            .OrderBy(step => step.Instant)
            .Take(_steps)
            .Select((step, row) => (step.Index, step.Instant, Row: row))
            .ToList();
        if (steps.Count == 0)
            throw new InvalidInputException(
                $"The clock of {grid.Clock!.Name} skips all steps of the horizon. Train with a longer horizon."
            );
        if (steps.Count < _steps)
            _caveat +=
                $" The clock is set forward, so the horizon holds only {steps.Count:N0} steps.";

        var calendar = new ClosedSteps(table);
        var closed = steps.FindAll(step => calendar.Contains(Key, step.Index));
        if (closed.Count == 0 || closed.Count == steps.Count)
            return steps;

        var named = string.Join(
            ", ",
            closed.Take(MaxNamedSteps).Select(step => grid.Format(grid.TimeOf(step.Index)))
        );
        var others =
            closed.Count > MaxNamedSteps ? $" and {closed.Count - MaxNamedSteps:N0} more" : "";
        _caveat +=
            $" The series usually has no row at some times of the week, as if closed. Skipped: {named}{others}.";
        return [.. steps.Except(closed)];

        IEnumerable<long> InstantsOf(long time) =>
            grid.Clock switch
            {
                null => [time],
                { } clock when grid.Length() <= TimeGrid.Hour => clock.InstantsOf(time),
                { } clock => [clock.ToUtc(time)],
            };
    }

    /// <summary>A column that no observation has would silently count as missing throughout.</summary>
    private void RequireKnownColumns(IReadOnlyList<SeriesValue> history)
    {
        if (history.All(each => each.Known is null))
            return;

        var given = history.SelectMany(each => each.Known?.Keys ?? []).ToHashSet();
        RequireColumns("history", given, _covariates);
        if (
            _plan.Known?.FirstOrDefault(column => !given.Contains(column.Input.Column)) is
            { } absent
        )
            throw new InvalidInputException(
                $"history: expected the known values of {NamesOf(_covariates)}, but no observation has '{absent.Input.Column}'."
            );
    }

    private long[] ReadTimes(string?[] texts)
    {
        var grid = _plan.Grid!;
        if (grid.Notation is not { } notation)
            return MemoryMarshal
                .Cast<byte, long>(ToTensor("history", _plan.Keys[0], texts).Data.Span)
                .ToArray();

        return Array.ConvertAll(texts, text =>
            TimeCells.Read(text ?? "", notation)
            ?? throw new InvalidInputException(
                $"history: expected a time such as {grid.Format(grid.Anchor)}, got {Quote(text)}."
            )
        );
    }

    private IEnumerable<InferenceTensor> WriteSeries(int rows) =>
        _plan
            .SeriesInputs()
            .Select(key => ToTensor("series", key, Enumerable.Repeat(SeriesValueOf(key), rows)));

    private static string Quote(string? value) =>
        value is null ? "no value" : $"'{value[..Math.Min(value.Length, MaxQuotedLength)]}'";

    private static string ColumnOf(TensorSignature input) => input.Column ?? input.Name;

    private static string NamesOf(List<TensorSignature> inputs) =>
        inputs.Count == 0
            ? "no columns"
            : string.Join(", ", inputs.Select(input => $"'{ColumnOf(input)}'"));

    private static void RequireColumns(
        string key,
        IEnumerable<string> given,
        List<TensorSignature> inputs
    )
    {
        if (given.Except(inputs.Select(ColumnOf)).FirstOrDefault() is { } unknown)
            throw new InvalidInputException($"{key}: expected {NamesOf(inputs)}, got '{unknown}'.");
    }

    // The graph does not read the series' name, and a history needs none.
    private string? SeriesValueOf(TensorSignature key) =>
        _request.Series?.GetValueOrDefault(ColumnOf(key))
        ?? (_request.History is null ? null : "0");

    private static InferenceTensor ToTensor(
        string key,
        TensorSignature signature,
        IEnumerable<string?> values
    )
    {
        var input = new ModelInput(signature);
        var data = new ArrayBufferWriter<byte>();
        var rows = 0;
        foreach (var value in values)
        {
            var text = Encoding.UTF8.GetBytes(value ?? "");
            var target = data.GetSpan(ModelInput.ElementBytes + text.Length);
            if (
                !(
                    value is null
                        ? input.TryWriteMissing(target, out var written)
                        : input.TryWrite(text, target, out written)
                )
            )
                throw new InvalidInputException(
                    $"{key}: expected {input.Expected} for '{ColumnOf(signature)}', got {Quote(value)}."
                );

            data.Advance(written);
            rows++;
        }
        return new InferenceTensor
        {
            Name = signature.Name,
            Datatype = signature.Datatype,
            Shape = [rows, 1],
            Data = data.WrittenMemory,
        };
    }
}
