using System.Globalization;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Forecasts;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Forecasts;

/// <inheritdoc cref="IForecaster{TRow}"/>
internal sealed class Forecaster<TRow>(IClusterCalls cluster, Predictor<TRow, double> predictor)
    : IForecaster<TRow>
{
    public static void Check(ModelDescription model)
    {
        if (model.Signature?.Horizon is null)
            throw new InvalidInputException(
                Invariant(
                    $"The model '{model.Model}@{model.Version}' is not a forecast. Train it with TrainForecasterAsync."
                )
            );
    }

    public async Task<IReadOnlyList<Forecast>> ForecastAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        return rows.Count == 0
            ? []
            : await predictor.RunAsync(
                rows,
                InferenceParameters.None,
                (response, inputs, predictions) => Read(rows, response, inputs, predictions),
                cancellationToken
            );
    }

    public async Task<IReadOnlyList<Forecast>> ForecastNextAsync(
        TRow series,
        int? steps = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(series);
        var (inputs, reference) = await predictor.ResolveAsync(cancellationToken);

        // The first input is the time, and the cluster computes the optional one.
        var keys = inputs
            .Tensors.Skip(1)
            .Where(input => !input.Optional && !input.ContinuesTime)
            .ToList();
        if (keys.Find(IsKnownAhead) is { } known)
            throw new InvalidInputException(
                $"The model '{predictor.Name}' needs {inputs.MemberOf(known.Name)!.Place} for each step. Pass the future rows to {nameof(ForecastAsync)}."
            );

        var request = new ForecastRequest
        {
            Series = keys.ToDictionary(
                key => key.Column ?? key.Name,
                key => ReadKey(inputs.MemberOf(key.Name)!, series)
            ),
            Steps = steps,
        };
        var forecast = await cluster.ForecastAsync(
            predictor.Name,
            reference,
            request,
            cancellationToken
        );
        var kind = KindOfTime(inputs);
        return forecast
            .Points.Select(
                (point, step) =>
                    new Forecast
                    {
                        Time =
                            kind is ColumnKind.Date
                                ? DateTimeOffset
                                    .Parse(
                                        point.Time,
                                        CultureInfo.InvariantCulture,
                                        DateTimeStyles.AssumeUniversal
                                    )
                                    .UtcDateTime
                                : null,
                        Step =
                            kind is ColumnKind.Integer
                                ? long.Parse(point.Time, CultureInfo.InvariantCulture)
                                : null,
                        Period = kind is ColumnKind.Text ? point.Time : null,
                        Value = point.Value,
                        Lower = point.Lower,
                        Upper = point.Upper,
                        Version = forecast.Version,
                        Id = PredictionIds.Format(forecast.PredictionId, step),
                        Notes = new[] { forecast.Note }.OfType<string>().ToArray(),
                    }
            )
            .ToArray();
    }

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        double actual,
        CancellationToken cancellationToken = default
    ) => predictor.ReportOutcomeAsync(predictionId, actual, cancellationToken);

    private static ColumnKind KindOfTime(InputMapping<TRow> inputs) =>
        inputs.Tensors[0].Kind is { } kind and (ColumnKind.Date or ColumnKind.Integer)
        && !inputs.Tensors.Any(input => input.ContinuesTime)
            ? kind
            : ColumnKind.Text;

    // Only the columns that identify a series have no way to handle a missing value.
    private static bool IsKnownAhead(TensorSignature input) =>
        input.AllowsMissing || input.ImputedValue is not null;

    private static string ReadKey(RowMember member, object row) =>
        Cells.ToCategory(
            member.Get(row)
                ?? throw new InvalidInputException(
                    $"{member.Place} is null, but it identifies the series."
                )
        );

    private static Forecast[] Read(
        IReadOnlyList<TRow> rows,
        InferenceResponse response,
        InputMapping<TRow> inputs,
        Prediction<double>[] predictions
    )
    {
        var lower = Output("_lower").AsFloat64();
        var upper = Output("_upper").AsFloat64();
        var notes = Output("_note").AsText();
        var time = inputs.MemberOf(inputs.Tensors[0].Name)!;
        var kind = KindOfTime(inputs);
        List<RowMember> parts =
        [
            time,
            .. inputs
                .Tensors.Where(input => input.ContinuesTime)
                .Select(input => inputs.MemberOf(input.Name)!),
        ];
        return
        [
            .. predictions.Select(
                (prediction, row) =>
                    new Forecast
                    {
                        Time =
                            kind is ColumnKind.Date
                                ? DateTime.UnixEpoch.AddTicks(
                                    TimeSpan.TicksPerMicrosecond
                                        * Cells.ToMicroseconds(time.Get(rows[row]!)!)
                                )
                                : null,
                        Step =
                            kind is ColumnKind.Integer
                                ? Convert.ToInt64(
                                    time.Get(rows[row]!),
                                    CultureInfo.InvariantCulture
                                )
                                : null,
                        Period =
                            kind is ColumnKind.Text
                                ? string.Join('-', parts.Select(part => ReadKey(part, rows[row]!)))
                                : null,
                        Value = prediction.Value,
                        Lower = lower[row],
                        Upper = upper[row],
                        Version = prediction.Version,
                        Id = prediction.Id,
                        Notes = prediction
                            .Notes.Append(notes[row])
                            .Where(note => note.Length > 0)
                            .ToArray(),
                    }
            ),
        ];

        InferenceTensor Output(string suffix) =>
            response.Outputs.Last(output => output.Name.EndsWith(suffix, StringComparison.Ordinal));
    }
}
