using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>Squares numbers, one per shard, and records which of them the job's own silo or a helper computed.</summary>
internal sealed class SquareWork(ShardJobs jobs, SquareWork.Log log)
    : IWork<SquareWork.Request, int[]>,
        IShardWork<int, int, SquareWork.Square>
{
    public string Kind => "square";

    private bool _isHelper = true;

    public static void Register(IServiceCollection services, Log log) =>
        services
            .AddSingleton(log)
            .AddSingleton(provider =>
                (ILocalArtifacts)provider.GetRequiredService<IArtifactStore>()
            )
            .AddSingleton(provider => new ShardLanes(provider.GetRequiredService<TimeProvider>())
            {
                Count = 1,
            })
            .Configure<ShardOptions>(options => options.MinSharedRows = 10)
            .AddShardWork<SquareWork>("square")
            .AddWork<SquareWork>("square");

    public async Task<int[]> RunAsync(WorkContext<Request, int[]> work, CancellationToken stop)
    {
        _isHelper = false;
        var numbers = Enumerable.Range(work.Document.From, work.Document.Count);
        var job = new ShardJob<int, int>(
            work.Id,
            0,
            [.. numbers.Select(n => new ShardInput<int>(n, $"{n}", 1))]
        )
        {
            Holder = work.Document.Holder,
            Report = progress => work.ReportAsync(progress),
        };
        return await jobs.RunAsync(this, job, stop)
            .Select(square => square.Value)
            .ToArrayAsync(stop);
    }

    public Task<IShardWorker<int, Square>> OpenAsync(
        int job,
        CancellationToken cancellationToken
    ) => Task.FromResult<IShardWorker<int, Square>>(new Worker(log, _isHelper));

    public sealed record Request
    {
        [Key("The first number.")]
        public int From { get; init; }

        [Key("How many numbers.")]
        public int Count { get; init; }

        [Key("The owner of the cache.")]
        public string? Holder { get; init; }
    }

    public sealed record Square(int Value) : IShardResult
    {
        public IEnumerable<ArtifactId> GetFiles() => [];
    }

    public sealed class Log
    {
        public ConcurrentQueue<(int Number, bool IsHelper)> Finished { get; } = [];

        /// <summary>Runs before each shard.</summary>
        public Func<int, bool, CancellationToken, Task> Before { get; set; } =
            (_, _, _) => Task.CompletedTask;
    }

    private sealed class Worker(Log log, bool isHelper) : IShardWorker<int, Square>
    {
        public async Task<Square> RunAsync(int shard, CancellationToken cancellationToken)
        {
            await log.Before(shard, isHelper, cancellationToken);
            log.Finished.Enqueue((shard, isHelper));
            return new(shard * shard);
        }

        public void Dispose() { }
    }
}
