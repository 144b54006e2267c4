using OrleansMl.Core.Serving.Batching;
using OrleansMl.Sockets;

namespace OrleansMl.Gateway.Tests.Sockets;

public sealed class SendTurnTests
{
    [Fact]
    public void Writes_during_a_turn_are_sent_together_after_it()
    {
        var sent = new List<int>();
        var before = 0;
        var reader = new Reader();
        var turn = new SendTurn(reader);

        reader.Run(() =>
        {
            Send(1);
            turn.Hold();
            Send(2);
            Send(3);
            before = sent.Count;
            turn.Release();
            Send(4);
        });

        Assert.Equal(1, before);
        Assert.Equal([1, 2, 3, 4], sent);

        void Send(int number) => turn.Schedule(_ => sent.Add(number), null);
    }

    [Fact]
    public void Writes_from_another_thread_are_sent_immediately()
    {
        var reader = new Reader();
        var turn = new SendTurn(reader);
        var sent = false;
        reader.Run(turn.Hold);

        turn.Schedule(_ => sent = true, null);

        Assert.True(sent);
    }

    private sealed class Reader : RequestThread
    {
        public void Run(Action work)
        {
            var thread = new Thread(() =>
            {
                Enter();
                work();
            });
            thread.Start();
            thread.Join();
        }

        public override void Post(IThreadPoolWorkItem work) => throw new NotSupportedException();
    }
}
