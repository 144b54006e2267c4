using OrleansMl.Contracts;
using OrleansMl.Core.Federated;
using OrleansMl.Storage.Federated;

namespace OrleansMl.Storage.Tests.Federated;

public sealed class LedgerCommitsTests : IAsyncDisposable
{
    private readonly SemaphoreSlim _begun = new(0);
    private readonly SemaphoreSlim _may = new(0);
    private readonly List<IReadOnlyList<int>> _batches = [];
    private readonly LedgerCommits<int> _commits;

    public LedgerCommitsTests() =>
        _commits = new LedgerCommits<int>(
            CommitAsync,
            new FederatedStorageOptions { CommitBatch = 4, CommitQueueMebibytes = 1 }
        );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Writes_that_arrive_during_a_commit_share_the_next_one()
    {
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        var rest = Enumerable.Range(2, 5).Select(i => AddAsync(i)).ToArray();

        _may.Release(3);
        await Task.WhenAll([first, .. rest]);

        Assert.Equal(
            [
                [1],
                [2, 3, 4, 5],
                [6],
            ],
            _batches
        );
    }

    [Fact]
    public async Task A_write_that_requests_its_own_commit_gets_one()
    {
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        Task[] rest =
        [
            AddAsync(2),
            AddAsync(3, alone: true),
            AddAsync(4, alone: true),
            AddAsync(5),
        ];

        _may.Release(5);
        await Task.WhenAll([first, .. rest]);

        Assert.Equal(
            [
                [1],
                [2],
                [3],
                [4],
                [5],
            ],
            _batches
        );
    }

    [Fact]
    public async Task A_failing_write_fails_alone()
    {
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        var good = AddAsync(2);
        var bad = AddAsync(-1);

        _may.Release(4);

        Assert.Equal(LedgerResult.Added, await first);
        Assert.Equal(LedgerResult.Added, await good);
        await Assert.ThrowsAsync<InvalidInputException>(() => bad);
    }

    [Fact]
    public async Task While_the_database_is_unavailable_a_batch_is_tried_once()
    {
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        Task[] rest = [AddAsync(2), AddAsync(0)];

        _may.Release(2);

        await first;
        foreach (var add in rest)
            await Assert.ThrowsAsync<UnavailableException>(() => add);
        Assert.Equal(2, _batches.Count);
    }

    [Fact]
    public async Task A_write_cancelled_while_waiting_is_not_committed()
    {
        using var patience = new CancellationTokenSource();
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        var given = _commits.AddAsync(2, 0, alone: false, patience.Token);
        var last = AddAsync(3);

        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => given);
        _may.Release(2);
        await Task.WhenAll(first, last);

        Assert.Equal(
            [
                [1],
                [3],
            ],
            _batches
        );
    }

    [Fact]
    public async Task A_full_queue_rejects_writes_until_it_has_capacity()
    {
        var first = AddAsync(1, bytes: 600_000);
        await _begun.WaitAsync(Token);

        await Assert.ThrowsAsync<OverloadedException>(() => AddAsync(2, bytes: 600_000));
        var small = AddAsync(3, bytes: 10_000);
        _may.Release(3);
        await Task.WhenAll(first, small);

        Assert.Equal(LedgerResult.Added, await AddAsync(4, bytes: 600_000));
    }

    [Fact]
    public async Task Writes_still_waiting_at_shutdown_are_cancelled()
    {
        var first = AddAsync(1);
        await _begun.WaitAsync(Token);
        var second = AddAsync(2);

        await _commits.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => AddAsync(3));
    }

    public async ValueTask DisposeAsync()
    {
        await _commits.DisposeAsync();
        _begun.Dispose();
        _may.Dispose();
    }

    private Task<LedgerResult> AddAsync(int row, int bytes = 0, bool alone = false) =>
        _commits.AddAsync(row, bytes, alone, Token);

    private async Task<LedgerResult[]> CommitAsync(IReadOnlyList<int> rows, CancellationToken token)
    {
        _batches.Add(rows);
        _begun.Release();
        await _may.WaitAsync(token);
        if (rows.Contains(-1))
            throw new InvalidInputException("-1 can't be written");
        if (rows.Contains(0))
            throw new UnavailableException("away");
        return [.. rows.Select(_ => LedgerResult.Added)];
    }
}
