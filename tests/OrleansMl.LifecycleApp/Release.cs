using System.Linq.Expressions;
using System.Text.Json;
using OrleansMl.Client.Typed;

namespace OrleansMl.LifecycleApp;

/// <summary>One release of the application, which keeps its predictor for as long as it runs.</summary>
internal sealed class Release<TRow>(
    OrleansMlContext ml,
    string model,
    ModelKind kind,
    Expression<Func<TRow, double>> label
)
{
    private readonly IPredictor<TRow, double> _predictor = ml.Predictor(model, label);
    private readonly Func<TRow, double> _readLabel = label.Compile();

    public async Task<object> RunAsync(Command command, CancellationToken cancellationToken)
    {
        var rows = command.Rows.Deserialize<TRow[]>()!;
        return command.Action switch
        {
            "train" => await TrainAsync(rows, cancellationToken),
            "predict" => await _predictor.PredictManyAsync(rows, cancellationToken),
            "report" => await ReportAsync(rows, cancellationToken),
            "learn" => await LearnAsync(command, cancellationToken),
            _ => throw new ArgumentException(
                $"Unknown action '{command.Action}'.",
                nameof(command)
            ),
        };
    }

    private async Task<object> TrainAsync(TRow[] rows, CancellationToken cancellationToken)
    {
        var trained = await ml.TrainAsync(
            rows,
            label,
            model,
            new() { Kind = kind },
            cancellationToken
        );
        var first = await trained.PredictAsync(rows[0], cancellationToken);
        return new
        {
            trained.Run.Version?.Version,
            Served = first.Version,
            Warnings = trained.Notes,
        };
    }

    private async Task<object> ReportAsync(TRow[] rows, CancellationToken cancellationToken)
    {
        foreach (var row in rows)
        {
            var prediction = await _predictor.PredictAsync(row, cancellationToken);
            await _predictor.ReportOutcomeAsync(prediction.Id, _readLabel(row), cancellationToken);
        }
        return new { Reported = rows.Length };
    }

    private async Task<object> LearnAsync(Command command, CancellationToken cancellationToken)
    {
        var run = await ml.LearnOnlineAsync(
            ml.Topic<TRow>(command.Topic!),
            label,
            model,
            command.Online,
            cancellationToken
        );
        return new { Run = run.Id.Value };
    }
}
