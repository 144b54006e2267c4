using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Devices;

namespace OrleansMl.DeviceDriver;

internal sealed class PhoneApp : IDisposable
{
    private readonly SignedTransport? _transport;
    private readonly Device _device;
    private Func<bool> _mayTrain = () => true;

    public PhoneApp(DriverRequest request)
    {
        _transport = request.Headers is null ? null : new SignedTransport(request.Headers);
        var options = new DeviceOptions
        {
            EnrolmentToken = request.EnrolmentToken,
            Labels = request.Labels ?? [],
            BundledModel = request.BundledModel is { } path ? () => File.OpenRead(path) : null,
            Columns = request.Columns,
            MemoryBytes = request.MemoryBytes,
            Operators = request.Operators,
            MessageHandler = _transport,
            MayTrain = () => _mayTrain(),
        };
        _device = new Device(request.Urls!, request.Name!, request.Folder!, options)
        {
            Examples = Parse(request.Examples),
            HeldOutExamples = Parse(request.HeldOutExamples),
        };
    }

    public async Task<object?> ExecuteAsync(DriverRequest request)
    {
        var limit = request.Seconds is { } seconds
            ? TimeSpan.FromSeconds(seconds)
            : Timeout.InfiniteTimeSpan;
        using var expiry = new CancellationTokenSource(limit, TimeProvider.System);
        var token = expiry.Token;
        return request.Command switch
        {
            "enrol" => await _device.EnrolAsync(token),
            "enrolAgain" => await _device.EnrolAgainAsync(token),
            "forget" => await _device.ForgetAsync(token),
            "refresh" => await WithoutResultAsync(_device.RefreshAsync(token)),
            "status" => await _device.GetStatusAsync(token),
            "predict" => await _device.PredictAsync(Parse(request.Examples), token),
            "personalize" => await _device.PersonalizeAsync(OptionsOf(request), token),
            "takePart" or "run" => Describe(await WakeAsync(request, token)),
            _ => throw new NotSupportedException($"Unknown command '{request.Command}'."),
        };
    }

    public void Dispose()
    {
        _device.Dispose();
        _transport?.Dispose();
    }

    private static IReadOnlyList<Example> Parse(JsonElement? rows) =>
        Example.ParseJson(rows?.GetRawText() ?? "[]");

    private static async Task<object?> WithoutResultAsync(Task call)
    {
        await call;
        return null;
    }

    private static PersonalizationOptions OptionsOf(DriverRequest request)
    {
        var defaults = new PersonalizationOptions();
        return new PersonalizationOptions
        {
            Epochs = request.Epochs ?? defaults.Epochs,
            LearningRate = request.LearningRate ?? defaults.LearningRate,
            Batch = request.Batch ?? defaults.Batch,
        };
    }

    private static object Describe(RoundOutcome outcome) =>
        new
        {
            outcome.Accepted,
            outcome.Round,
            outcome.Job,
            outcome.Reason,
            RetryAfter = outcome.RetryAfter.TotalSeconds,
            outcome.Ended,
            outcome.Forgotten,
            outcome.Skipped,
            outcome.Warnings,
        };

    private async Task<RoundOutcome> WakeAsync(
        DriverRequest request,
        CancellationToken cancellationToken
    )
    {
        var allowed = request.Allow ?? long.MaxValue;
        _mayTrain = () =>
        {
            cancellationToken.WaitHandle.WaitOne(TimeSpan.FromSeconds(request.PauseSeconds ?? 0));
            return allowed-- > 0;
        };

        try
        {
            if (request.Command is "takePart")
                return await _device.TakePartAsync(cancellationToken);

            List<RoundOutcome> outcomes = [];
            await _device.RunAsync(outcomes.Add, cancellationToken);
            return outcomes[^1];
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return new RoundOutcome { Reason = "cancelled" };
        }
    }
}
