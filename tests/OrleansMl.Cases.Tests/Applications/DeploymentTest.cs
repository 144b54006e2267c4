using System.Linq.Expressions;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

/// <summary>Deploys releases of an application whose classes describe the same parcels.</summary>
public abstract class DeploymentTest(CasesSilo silo) : TypedTest(silo)
{
    /// <summary>Half are late, and a fifth very late. The first 400 are the application's table.</summary>
    protected static Parcel[] Parcels { get; } = [.. Draw(6_000, (i, random) =>
        {
            var km = random.Next(600);
            var kg = random.Next(400);
            return new Parcel($"P{i}", km, kg, km + kg + random.Next(-150, 150));
        })];

    protected static Parcel[] Table => Parcels[..400];

    /// <summary>Starts a release, and returns once it is ready. Its cycles run only on request.</summary>
    protected static async Task<Release<TRow, TLabel>> DeployAsync<TRow, TLabel>(
        OrleansMlContext ml,
        string name,
        Func<Parcel, TRow> read,
        Expression<Func<TRow, TLabel>> label,
        ModelOptions<TRow, TLabel> options,
        IEnumerable<Parcel>? table = null
    )
    {
        using var app = await StartAppAsync(ml, services =>
            services.AddModel(
                name,
                label,
                _ => (table ?? Table).Select(read),
                options with
                {
                    MinOutcomes = 100_000,
                }
            )
        );
        var model = app.Services.GetRequiredService<IPredictor<TRow, TLabel>>();
        await model.WaitUntilReadyAsync(Cancel);
        return new(model, read, label.Compile());
    }

    /// <summary>Returns the rows of a model's dataset that are outcomes.</summary>
    private protected async Task<List<Dictionary<string, string>>> ReadOutcomesAsync(
        string model
    ) =>
        (await ExportedRows.ReadAsync(Api, $"{model}-outcomes")).FindAll(row =>
            row["prediction_id"] != ""
        );

    protected sealed record Parcel(string Number, int Km, int Kg, int Delay)
    {
        public bool Late => Delay > 500;

        public bool VeryLate => Delay > 700;
    }

    protected sealed record Release<TRow, TLabel>(
        IPredictor<TRow, TLabel> Model,
        Func<Parcel, TRow> Read,
        Func<TRow, TLabel> LabelOf
    )
    {
        public Task<IReadOnlyList<Prediction<TLabel>>> PredictAsync(IEnumerable<Parcel> parcels) =>
            Model.PredictManyAsync([.. parcels.Select(Read)], Cancel);

        /// <summary>Reports by key, and returns how many outcomes were counted.</summary>
        public async Task<int> ReportAsync(IEnumerable<Parcel> parcels)
        {
            var counted = 0;
            foreach (var some in parcels.Chunk(100))
                counted += (
                    await Task.WhenAll(
                        some.Select(parcel =>
                            Model.ReportOutcomeByKeyAsync(
                                parcel.Number,
                                LabelOf(Read(parcel)),
                                Cancel
                            )
                        )
                    )
                ).Count(isCounted => isCounted);
            return counted;
        }

        public async Task ServeAsync(Parcel[] parcels)
        {
            await PredictAsync(parcels);
            Assert.Equal(parcels.Length, await ReportAsync(parcels));
        }
    }
}
