using OrleansMl.Engines.Onnx.Serving;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

public sealed class CallGateTests
{
    [Fact]
    public async Task Closing_waits_for_running_calls_and_admits_no_new_ones()
    {
        using var gate = new CallGate();
        Assert.True(gate.TryEnter());
        Assert.True(gate.TryEnter());

        var closing = Task.Factory.StartNew(
            gate.CloseAndWait,
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        SpinWait.SpinUntil(() =>
        {
            if (!gate.TryEnter())
                return true;
            gate.Exit();
            return false;
        });

        gate.Exit();
        Assert.False(closing.IsCompleted);
        gate.Exit();
        Assert.True(await closing);
        Assert.False(gate.CloseAndWait());
        Assert.False(gate.TryEnter());
    }
}
