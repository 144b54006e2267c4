using System.Collections.Concurrent;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Intercepts the calls of leaves and background work to the job grain, and records their reports.</summary>
internal sealed class ScriptedJob : IOutgoingGrainCallFilter
{
    private readonly ConcurrentDictionary<
        (int Round, string What),
        TaskCompletionSource<object>
    > _told = new();

    private readonly RoundDeviceReports _devices = new();

    /// <summary>The rounds in progress.</summary>
    public ConcurrentDictionary<int, RoundBrief> Rounds { get; } = new();

    public int Open { get; set; }

    /// <summary>The highest reported count, by round and leaf.</summary>
    public ConcurrentDictionary<(int Round, int Leaf), int> Counts { get; } = new();

    /// <summary>Leaves whose devices are through the steps of secure aggregation.</summary>
    public ConcurrentDictionary<(int Round, int Leaf), bool> Through { get; } = new();

    /// <summary>Reported rejections by reason.</summary>
    public IReadOnlyDictionary<string, int> Rejected
    {
        get
        {
            lock (_devices)
                return _devices.Refused;
        }
    }

    public Task<PreparedModel> PreparedAsync() => ToldAsync<PreparedModel>(0, "prepared");

    public Task<LeafResult> SealedAsync(int round, int leaf) =>
        ToldAsync<LeafResult>(round, $"leaf {leaf}");

    public Task<CombinedRound> CombinedAsync(int round) =>
        ToldAsync<CombinedRound>(round, "combined");

    public Task<(string Error, bool MayRetry)> FailedAsync(int round) =>
        ToldAsync<(string, bool)>(round, "failed");

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        var request = context.Request;
        if (request.GetInterfaceType() != typeof(IFederatedRounds))
            return context.Invoke();
        context.Result = null;
        var round = request.GetArgument(0) as int? ?? 0;
        switch (context.MethodName)
        {
            case nameof(IFederatedRounds.GetRoundAsync):
                context.Result = Rounds.GetValueOrDefault(round == 0 ? Open : round);
                break;
            case nameof(IFederatedRounds.CountAsync):
                Counts.AddOrUpdate(
                    (round, (int)request.GetArgument(1)!),
                    (int)request.GetArgument(2)!,
                    (_, before) => Math.Max(before, (int)request.GetArgument(2)!)
                );
                break;
            case nameof(IFederatedRounds.CountDevicesAsync):
                lock (_devices)
                    _devices.Take(
                        (string)request.GetArgument(1)!,
                        (DeviceCounts)request.GetArgument(2)!
                    );
                break;
            case nameof(IFederatedRounds.ThroughAsync):
                Through.TryAdd((round, (int)request.GetArgument(1)!), true);
                break;
            case nameof(IFederatedRounds.PreparedAsync):
                Tell(0, "prepared", request.GetArgument(0)!);
                break;
            case nameof(IFederatedRounds.SealedAsync):
                var leaf = (LeafResult)request.GetArgument(1)!;
                Tell(round, $"leaf {leaf.Leaf}", leaf);
                break;
            case nameof(IFederatedRounds.CombinedAsync):
                Tell(round, "combined", request.GetArgument(1)!);
                break;
            case nameof(IFederatedRounds.ReportWaitingAsync):
                break;
            case nameof(IFederatedRounds.RoundWorkFailedAsync):
                Tell(
                    round,
                    "failed",
                    ((string)request.GetArgument(1)!, (bool)request.GetArgument(2)!)
                );
                break;
            default:
                throw new NotSupportedException(context.MethodName);
        }
        return Task.CompletedTask;
    }

    private void Tell(int round, string what, object value) => Of(round, what).TrySetResult(value);

    private async Task<T> ToldAsync<T>(int round, string what) =>
        (T)await Of(round, what).Task.WaitAsync(TestContext.Current.CancellationToken);

    private TaskCompletionSource<object> Of(int round, string what) =>
        _told.GetOrAdd((round, what), static _ => new TaskCompletionSource<object>(
            TaskCreationOptions.RunContinuationsAsynchronously
        ));
}
