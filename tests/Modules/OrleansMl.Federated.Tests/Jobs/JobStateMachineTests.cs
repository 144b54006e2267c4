using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Jobs;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class JobStateMachineTests
{
    [Theory]
    [InlineData(FederatedJobPhase.Succeeded, false)]
    [InlineData(FederatedJobPhase.Failed, true)]
    [InlineData(FederatedJobPhase.Cancelled, true)]
    public void An_ended_job_keeps_its_optimizer_state_only_if_it_can_resume(
        FederatedJobPhase phase,
        bool canResume
    )
    {
        var older = ScriptedWork.Artifact("older");
        var latest = ScriptedWork.Artifact("latest");
        var optimizer = ScriptedWork.Artifact("optimizer");
        var running = new FederatedJobState { Bases = [older, latest], ServerState = optimizer };

        var ended = JobStateMachine.End(running, phase, null, DateTimeOffset.UnixEpoch);

        Assert.Equal([latest], ended.Bases);
        Assert.Equal(canResume, ended.ServerState == optimizer);
        Assert.Equal(canResume ? [older] : [older, optimizer], ended.Dropped);
    }
}
