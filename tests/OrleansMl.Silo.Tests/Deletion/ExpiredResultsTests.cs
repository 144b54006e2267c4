using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Work;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Deletion;

[Collection(nameof(ParcelsSilo))]
public sealed class ExpiredResultsTests(ParcelsSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Expired_scores_go_to_the_trash_and_a_restore_lasts()
    {
        var job = await ScoreAsync("only-copy", "");

        await ExpireAsync(job);
        Assert.Null(await job.GetAsync(Token));
        await silo.Client.Deletion.RestoreAsync(new(DeletionKinds.Job, "only-copy"), Token);
        await ExpireAsync(job);

        Assert.True(
            await silo.Client.Jobs.DownloadPartAsync(
                "only-copy",
                0,
                silo.PathOf("part.parquet"),
                cancellationToken: Token
            ) > 0
        );
    }

    [Fact]
    public async Task A_job_whose_scores_are_in_a_dataset_only_releases_its_files()
    {
        var job = await ScoreAsync("copied", "output: copied-scores,");

        await ExpireAsync(job);

        var expired = (await job.GetAsync(Token))!;
        Assert.Equal((InferenceJobPhase.Expired, 0), (expired.Phase, expired.Chunks.Count));
    }

    [Fact]
    public async Task A_scripts_expired_outputs_go_to_the_trash()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/python3"), "needs the system's Python");
        var task = silo.Grains.GetGrain<IWorkGrain>("weights");
        using var document = new StringContent(
            """{ entry: a.py, source: "import os; open(os.environ['OML_OUTPUT_DIR'] + '/w', 'w').write('1')" }"""
        );
        using var response = await silo.Http.PostAsync(
            "work/script?workId=weights&keepSeconds=60",
            document,
            Token
        );
        response.EnsureSuccessStatusCode();
        await silo.GetResultAsync("weights");

        await ExpireAsync(task);
        Assert.Null(await task.GetAsync(Token));
        await silo.Client.Deletion.RestoreAsync(new(DeletionKinds.Task, "weights"), Token);

        Assert.Contains((await task.GetAsync(Token))!.Files, file => file.Name == "outputs/w");
    }

    private async Task<IInferenceJobGrain> ScoreAsync(string id, string option)
    {
        await silo.TrainParcelsAsync();
        await silo.Client.Jobs.SubmitAsync(
            $"{{ model: late, dataset: parcels, {option} keep_seconds: 60 }}",
            id,
            Token
        );
        var ended = await silo
            .Client.Jobs.WatchAsync(id, cancellationToken: Token)
            .LastAsync(Token);
        Assert.Equal(InferenceJobPhase.Succeeded, ended.Phase);
        return silo.Grains.GetGrain<IInferenceJobGrain>(id);
    }

    private Task ExpireAsync(IAddressable grain)
    {
        silo.Clock.SkipTo(silo.Clock.GetUtcNow().AddMinutes(2));
        return grain.AsReference<IRemindable>().ReceiveReminder("expiry", default, Token);
    }
}
