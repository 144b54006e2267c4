using Amazon.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Buckets;

namespace OrleansMl.Storage.Tests.Artifacts;

public sealed class S3FaultsTests : IAsyncLifetime
{
    private const int Bytes = 100_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-s3-").FullName;
    private readonly FakeTimeProvider _time = new();
    private FakeS3 _fake = null!;
    private S3ArtifactStore _store = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static byte[] Content
    {
        get
        {
            var content = new byte[Bytes];
            new Random(1).NextBytes(content);
            return content;
        }
    }

    [Fact]
    public async Task Objects_whose_ETag_is_no_MD5_are_read()
    {
        var info = await PutAsync();

        Assert.Equal(Content, await ReadAsync(info.Id));
    }

    [Fact]
    public async Task A_connection_writes_and_reads_objects_whose_ETag_is_no_MD5()
    {
        var options = new ConnectionOptions
        {
            Endpoint = _fake.Address,
            Bucket = "lake",
            AccessKeyId = "key",
        };
        using var bucket = new S3Buckets(_time).Open(new("lake", options, "secret"));
        using var read = new MemoryStream();

        await bucket.UploadAsync(
            "t.csv",
            new ReadOnlyMemory<byte>[] { Content }.ToAsyncEnumerable(),
            Token
        );
        await bucket.DownloadAsync(new BucketObject("t.csv", Bytes, "\"listed\""), read, Token);

        Assert.Equal(Content, read.ToArray());
    }

    [Fact]
    public async Task A_directory_bucket_gets_no_MD5_and_only_prefixes_that_end_with_a_slash()
    {
        var options = new ConnectionOptions
        {
            Endpoint = _fake.Address,
            Bucket = "lake--usw2-az1--x-s3",
            AccessKeyId = "key",
        };
        using var bucket = new S3Buckets(_time).Open(new("lake", options, "secret"));
        using var store = Open(new BasicAWSCredentials("key", "secret"), options.Bucket);

        await bucket.UploadAsync(
            "t.csv",
            new ReadOnlyMemory<byte>[] { Content }.ToAsyncEnumerable(),
            Token
        );
        await store.PutAsync(new MemoryStream(Content), Token);
        await store.PutAsync(new MemoryStream(new byte[6 << 20]), Token);
        await store.ListAsync(Token).ToListAsync(Token);

        Assert.Equal(Bytes, (await bucket.FindAsync("t.csv", Token))?.Bytes);
        Assert.Null(await bucket.FindAsync("t", Token));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300_001)]
    [InlineData((10 << 20) + 7)]
    public async Task A_bucket_with_Object_Lock_accepts_single_and_multipart_uploads(int bytes)
    {
        _fake.HasObjectLock = true;
        var content = new byte[bytes];
        new Random(2).NextBytes(content);

        var info = await _store.PutAsync(new MemoryStream(content), Token);

        Assert.Equal(ArtifactId.Of(content), ArtifactId.Of(await ReadAsync(info.Id)));
    }

    [Fact]
    public async Task A_download_that_stops_in_the_middle_continues_from_there()
    {
        var info = await PutAsync();
        _fake.Stalls = 1;

        Assert.Equal(Content, await LetTimePassAsync(ReadAsync(info.Id)));

        Assert.Equal(
            [$"GET 0-{Bytes - 1}", $"GET {Bytes / 2}-{Bytes - 1}"],
            _fake.Requests.TakeLast(2)
        );
    }

    [Fact]
    public async Task A_call_without_a_response_times_out_and_is_retried()
    {
        var info = await PutAsync();
        _fake.Silent = 1;

        Assert.Equal(info, await LetTimePassAsync(_store.FindAsync(info.Id, Token)));

        _fake.Silent = int.MaxValue;
        var error = await Assert.ThrowsAsync<ArtifactStoreException>(() =>
            LetTimePassAsync(_store.FindAsync(info.Id, Token))
        );
        Assert.Contains("no response within 20 s", error.Message, StringComparison.Ordinal);
        Assert.Equal(error.Message, _store.Problem);

        _fake.Silent = 0;
        await PutAsync();
        Assert.Null(_store.Problem);
    }

    [Fact]
    public async Task Throttled_calls_are_retried()
    {
        _fake.SlowDowns = 1;

        var info = await PutAsync();

        Assert.Equal(Content, await ReadAsync(info.Id));
    }

    [Fact]
    public async Task When_S3_hides_missing_objects_the_missing_permission_is_named()
    {
        var absent = ArtifactId.Of([1]);
        Assert.Null(await _store.FindAsync(absent, Token));
        _fake.MayList = false;

        var error = await Assert.ThrowsAsync<ArtifactStoreException>(() =>
            _store.FindAsync(absent, Token)
        );

        Assert.Contains("s3:ListBucket", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pods_role_is_assumed_with_its_rotating_token()
    {
        await using var sts = await FakeSts.StartAsync();
        var token = Path.Combine(_folder, "token");
        var environment = new Dictionary<string, string>
        {
            // Without keys, the SDK would query the instance metadata service.
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["AWS_ENDPOINT_URL_STS"] = sts.Address,
            ["AWS_REGION"] = "eu-west-1",
            ["AWS_ROLE_ARN"] = "arn:aws:iam::123456789012:role/oml",
            ["AWS_WEB_IDENTITY_TOKEN_FILE"] = token,
        };
        await File.WriteAllTextAsync(token, "1", Token);
        foreach (var (name, value) in environment)
            Environment.SetEnvironmentVariable(name, value);
        try
        {
            using var store = Open(credentials: null);

            await store.PutAsync(new MemoryStream(Content), Token);
            Assert.Equal("ASIA1oml", _fake.AccessKey);
            await File.WriteAllTextAsync(token, "2", Token);
            await store.PutAsync(new MemoryStream(Content), Token);
            Assert.Equal("ASIA2oml", _fake.AccessKey);
        }
        finally
        {
            foreach (var name in environment.Keys)
                Environment.SetEnvironmentVariable(name, null);
        }
    }

    public async ValueTask InitializeAsync()
    {
        _fake = await FakeS3.StartAsync();
        _store = Open(new BasicAWSCredentials("key", "secret"));
    }

    public async ValueTask DisposeAsync()
    {
        _store.Dispose();
        await _fake.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private S3ArtifactStore Open(AWSCredentials? credentials, string bucket = "models")
    {
        var options = new S3ArtifactOptions
        {
            Bucket = bucket,
            Prefix = "oml-",
            Endpoint = _fake.Address,
            PartMebibytes = 5,
        };
        return new S3ArtifactStore(
            S3Clients.Create(options, credentials, _time),
            options,
            new LocalArtifactStore(_folder, _time, NullLogger<LocalArtifactStore>.Instance),
            NullLogger<S3ArtifactStore>.Instance
        );
    }

    private Task<ArtifactInfo> PutAsync() => _store.PutAsync(new MemoryStream(Content), Token);

    private async Task<byte[]> ReadAsync(ArtifactId id)
    {
        await using var stream = await _store.OpenReadAsync(id, null, Token);
        var copy = new MemoryStream();
        await stream.CopyToAsync(copy, Token);
        return copy.ToArray();
    }

    /// <summary>Lets the clock run, a second in a few milliseconds, until a call ends.</summary>
    private async Task<T> LetTimePassAsync<T>(Task<T> call)
    {
        while (!call.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.WhenAny(
                call,
                Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Token)
            );
        }
        return await call;
    }
}
