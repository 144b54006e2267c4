using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>The grain of the tutorial on personalized ratings, on two silos.</summary>
public sealed class UserGrainTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_users_next_prediction_reflects_a_rating_on_either_silo()
    {
        await using var cluster = new TestClusterBuilder(2).AddOrleansMl().Build();
        await cluster.DeployAsync(Cancel);
        var contexts = cluster
            .Silos.Select(silo =>
                ((InProcessSiloHandle)silo).SiloHost.Services.GetRequiredService<OrleansMlContext>()
            )
            .ToList();
        var ratings = (await File.ReadAllLinesAsync(PathOf("examples/keys/ratings.csv"), Cancel))
            .Skip(1)
            .Select(line => line.Split(','))
            .Select(cells => new Viewing(
                cells[1],
                int.Parse(cells[2], CultureInfo.InvariantCulture),
                double.Parse(cells[3], CultureInfo.InvariantCulture)
            ));
        var shared = await contexts[0]
            .TrainAsync(ratings, viewing => viewing.Rating, "ratings", cancellationToken: Cancel);
        await contexts[0]
            .Learner<Viewing>("ratings", "personal")
            .CreateAsync(
                new LearnerSpec
                {
                    Model = "ratings",
                    Online = new() { PerKey = "user" },
                },
                Cancel
            );
        var movie = new Viewing("drama", 95);
        var expected = (await shared.PredictAsync(movie, Cancel)).Value!.Value;

        for (var user = 0; user < 12; user++)
        {
            var grain = cluster.GrainFactory.GetGrain<IUserGrain>($"user/{user}");
            Assert.Equal(expected, await grain.PredictAsync(movie, Cancel), 1e-6);

            await grain.RateAsync($"rating-{user}", movie with { Rating = 1 }, Cancel);
            await grain.RateAsync($"rating-{user}", movie with { Rating = 1 }, Cancel);
            foreach (var context in contexts)
            {
                var explained = await context
                    .Learner<Viewing>("ratings", "personal")
                    .ForKey($"user/{user}")
                    .ExplainAsync(movie, Cancel);
                Assert.Equal(1, explained.Events);
                Assert.InRange(explained.Value, 1, expected - 0.01);
                Assert.Equal(explained.Value, explained.Contributions!.Values.Sum(), 1e-9);
            }
        }

        var learner = OrleansMlContext
            .OverGrains(cluster.GrainFactory)
            .Learner<Viewing>("ratings", "personal");
        await learner.ForKey("user/0").ResetAsync(Cancel);
        var status = await learner.GetStatusAsync(top: 3, Cancel);
        Assert.Equal((11, 12, "all"), (status.Keys, status.Events, status.Scores[0].Age));
        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            learner.ForKey("user/1").LearnAsync(movie, cancellationToken: Cancel)
        );
        Assert.Contains("no value in the field 'Rating'", error.Message);
    }

    [Fact]
    public void The_tutorial_shows_this_grain()
    {
        var shown = File.ReadAllText(PathOf("docs/tutorials/personalized-ratings.md"))
            .Split("```csharp")[1]
            .Split("```")[0];

        Assert.Contains(
            Squeeze(shown),
            Squeeze(
                File.ReadAllText(
                    PathOf("tests/OrleansMl.Silo.Tests/Applications/UserGrainTests.cs")
                )
            )
        );

        static string Squeeze(string code) =>
            string.Concat(code.Where(letter => !char.IsWhiteSpace(letter)));
    }

    private static string PathOf(string file, [CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", file);

    [GenerateSerializer, Alias("viewing")]
    public sealed record Viewing(string Genre, int Minutes, double? Rating = null);

    [Alias("user")]
    public interface IUserGrain : IGrainWithStringKey
    {
        [Alias("rate")]
        Task RateAsync(string ratingId, Viewing viewing, CancellationToken token);

        [Alias("predict")]
        Task<double> PredictAsync(Viewing viewing, CancellationToken token);
    }

    public sealed class UserGrain(OrleansMlContext ml) : Grain, IUserGrain
    {
        private IKeyModel<Viewing> Taste =>
            ml.Learner<Viewing>("ratings", "personal").ForKey(this.GetPrimaryKeyString());

        public Task RateAsync(string ratingId, Viewing viewing, CancellationToken token) =>
            Taste.LearnAsync(viewing, ratingId, token);

        public async Task<double> PredictAsync(Viewing viewing, CancellationToken token) =>
            (await Taste.PredictAsync(viewing, token)).Value;
    }
}
