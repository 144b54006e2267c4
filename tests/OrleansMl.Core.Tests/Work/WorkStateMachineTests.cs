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
    public void A_tasks_own_failure_counts_and_the_last_allowed_one_fails_the_task(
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
    public void A_lost_silo_does_not_count_as_a_failure_up_to_a_limit(AttemptOutcome outcome)
    {
        var fourth = Close(outcome, "gone", failed: 2, lost: 3);

        Assert.Equal(
            (WorkPhase.Queued, 2, 4),
            (fourth.Phase, fourth.FailedAttempts, fourth.LostAttempts)
        );
        Assert.Equal(WorkPhase.Failed, Close(outcome, "gone", failed: 2, lost: 4).Phase);
    }

    [Fact]
    public void Invalid_input_fails_immediately()
    {
        var failed = Close(AttemptOutcome.InvalidInput, "no such column", 0, 0);
        Assert.Equal((WorkPhase.Failed, "no such column"), (failed.Phase, failed.Error));
    }

    [Theory]
    [InlineData(AttemptOutcome.Error)]
    [InlineData(AttemptOutcome.LeaseLost)]
    [InlineData(AttemptOutcome.InvalidInput)]
    [InlineData(AttemptOutcome.Cancelled)]
    public void A_task_that_is_being_cancelled_is_never_queued_again(AttemptOutcome outcome)
    {
        var asked = Running(0, 0).Cancel(Now);
        Assert.Equal((WorkPhase.Running, AttemptDirective.Cancel), (asked.Phase, asked.Directive));
        Assert.Equal(WorkPhase.Cancelled, asked.Close(End(outcome, ""), Limits, Now).Phase);
    }

    [Theory]
    [InlineData(AttemptOutcome.Running)]
    [InlineData(AttemptOutcome.Succeeded)]
    public void An_attempt_cannot_be_closed_with_the_outcome_of_a_result_or_of_a_running_attempt(
        AttemptOutcome outcome
    ) => Assert.Throws<ArgumentOutOfRangeException>(() => Close(outcome, "", 0, 0));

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
    public void A_resumed_task_gets_its_attempts_back_and_continues_their_numbering()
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
