using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Tests.Work;

public sealed class WorkErrorTests
{
    [Fact]
    public void A_caller_waiting_for_a_cancelled_task_gets_the_cancellation()
    {
        var error = WorkError.Of(
            new WorkSnapshot
            {
                Id = "w",
                Spec = new WorkSpec { Kind = "import", Document = "" },
                Phase = WorkPhase.Cancelled,
            }
        );

        Assert.Equal("Task 'w' was cancelled.", Assert.IsType<ConflictException>(error).Message);
    }
}
