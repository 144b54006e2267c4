using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Tests.Work;

public sealed class WorkStateMachineTests
{
    private static readonly WorkLimits Limits = new(MaxAttempts: 3, MaxLostAttempts: 5);
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(AttemptOutcome.Error)]
    [InlineData(AttemptOutcome.Crashed)]
    [InlineData(AttemptOutcome.Hung)]
    [InlineData(AttemptOutcome.OutOfMemory)]
    public void A_failure_of_its_own_counts_and_the_last_one_allowed_fails_the_work(
        AttemptOutcome outcome
    )
    {
        var second = Close(outcome, "boom", failed: 1, lost: 4);
        var third = Close(outcome, "boom", failed: 2, lost: 4);

        Assert.Equal(
            (WorkPhase.Queued, 2, 4),
            (second.Phase, second.FailedAttempts, second.LostAttempts)
        );
        Assert.Equal((WorkPhase.Failed, Now), (third.Phase, third.EndedAt));
        Assert.Contains("3 of 3 attempts failed", third.Error, StringComparison.Ordinal);
        Assert.Contains("boom", third.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AttemptOutcome.LeaseLost)]
    [InlineData(AttemptOutcome.HandedOver)]
    public void A_silo_that_left_does_not_count_but_not_endlessly(AttemptOutcome outcome)
    {
        var fourth = Close(outcome, "gone", failed: 2, lost: 3);

        Assert.Equal(
            (WorkPhase.Queued, 2, 4),
            (fourth.Phase, fourth.FailedAttempts, fourth.LostAttempts)
        );
        Assert.Equal(WorkPhase.Failed, Close(outcome, "gone", failed: 2, lost: 4).Phase);
    }

    [Fact]
    public void Input_that_can_never_be_used_fails_at_once()
    {
        var failed = Close(AttemptOutcome.InvalidInput, "no such column", 0, 0);
        Assert.Equal((WorkPhase.Failed, "no such column"), (failed.Phase, failed.Error));
    }

    [Theory]
    [InlineData(AttemptOutcome.Error)]
    [InlineData(AttemptOutcome.LeaseLost)]
    [InlineData(AttemptOutcome.InvalidInput)]
    [InlineData(AttemptOutcome.Cancelled)]
    public void Work_that_is_to_be_cancelled_never_queues_again(AttemptOutcome outcome)
    {
        var asked = Running(0, 0).Cancel(Now);
        Assert.Equal((WorkPhase.Running, AttemptDirective.Cancel), (asked.Phase, asked.Directive));
        Assert.Equal(WorkPhase.Cancelled, asked.Close(End(outcome, ""), Limits, Now).Phase);
    }

    [Theory]
    [InlineData(AttemptOutcome.Running)]
    [InlineData(AttemptOutcome.Succeeded)]
    public void An_attempt_with_a_result_or_at_work_has_not_ended_so(AttemptOutcome outcome) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Close(outcome, "", 0, 0));

    [Fact]
    public void Only_the_newest_attempt_may_write_and_only_while_it_runs()
    {
        var second = Running(0, 0)
            .Close(End(AttemptOutcome.Error, "boom"), Limits, Now)
            .Begin("s/cpu:1", "l2", 4, Limits, Now);

        Assert.Equal(AttemptDirective.Stale, second.RejectIfStale(1));
        Assert.Null(second.RejectIfStale(2));
        Assert.Equal(["boom", null], second.Attempts.Select(attempt => attempt.Error));
        var done = second.Complete(WorkPhase.Succeeded, Now);
        Assert.Equal(AttemptDirective.Stale, done.RejectIfStale(2));
        Assert.Equal(AttemptOutcome.Succeeded, done.Attempts[1].Outcome);
        Assert.Equal(done, done.Cancel(Now));
        Assert.Throws<InvalidOperationException>(done.Resume);
        Assert.Throws<InvalidOperationException>(() => done.Begin("s/cpu:1", "l3", 0, Limits, Now));
    }

    [Fact]
    public void Resumed_work_has_all_its_attempts_again_and_counts_them_on()
    {
        var again = Close(AttemptOutcome.InvalidInput, "no", 2, 4).Resume();

        Assert.Equal(
            (WorkPhase.Queued, 0, 0, 1, null, null),
            (
                again.Phase,
                again.FailedAttempts,
                again.LostAttempts,
                again.Attempt,
                again.Error,
                again.EndedAt
            )
        );
    }

    private static WorkStateMachine Running(int failed, int lost) =>
        new WorkStateMachine
        {
            SubmittedAt = Now,
            FailedAttempts = failed,
            LostAttempts = lost,
        }.Begin("s/cpu:0", "l1", 0, Limits, Now);

    private static WorkStateMachine Close(
        AttemptOutcome outcome,
        string error,
        int failed,
        int lost
    ) => Running(failed, lost).Close(End(outcome, error), Limits, Now);

    private static AttemptEnd End(AttemptOutcome outcome, string error) =>
        new()
        {
            Attempt = 1,
            Outcome = outcome,
            Error = error,
        };
}
