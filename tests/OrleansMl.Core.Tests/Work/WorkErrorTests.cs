using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Tests.Work;

public sealed class WorkErrorTests
{
    [Fact]
    public void Who_waits_for_work_that_somebody_cancelled_hears_so()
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
