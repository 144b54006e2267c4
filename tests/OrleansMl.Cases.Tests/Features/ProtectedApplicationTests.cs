using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Cases.Tests.Applications;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Features;

public sealed class ProtectedApplicationTests(CasesSilo silo) : TypedTest(silo)
{
    private readonly CasesSilo _silo = silo;

    [Fact]
    public async Task A_rule_and_the_models_of_its_cycles_store_requests_as_the_dataset_protects_them()
    {
        const string Name = "protected-claims";
        var file = Scratch($"{Name}.csv");
        await File.WriteAllTextAsync(
            file,
            "Id,Customer,Note,Passport,Amount,Fraud\n0,ann@example.com,call me,P1,5,false\n",
            Cancel
        );
        string[] protection =
        [
            "--pseudonymize",
            "Customer",
            "--redact",
            "Note",
            "--drop",
            "Passport",
        ];
        (await _silo.Oml(["dataset", "import", Name, file, .. protection])).Done();

        using var app = await StartAppAsync(Grains, services => services.AddModel(
                Name,
                (Claim claim) => claim.Fraud,
                new()
                {
                    Key = claim => claim.Id,
                    Rule = _ => false,
                    MinOutcomes = 100_000,
                }
            ));
        var model = app.Services.GetRequiredService<IPredictor<Claim, bool>>();
        var claims = Draw(400, (i, random) =>
        {
            var amount = random.Next(100);
            return new Claim(
                i,
                $"c{i % 7}@example.com",
                $"write to n{i % 5}@example.com",
                $"secret{i % 3}",
                amount,
                amount > 60
            );
        });

        Assert.Equal(PredictionSource.Rule, await ServeAsync(claims.Take(300)));
        Assert.Equal(PredictionSource.Model, await ServeAsync(claims.Skip(300)));

        var rows = await ExportedRows.ReadAsync(Api, $"{Name}-outcomes");
        Assert.Equal(400, rows.Count);
        Assert.Equal(7, rows.DistinctBy(row => row["Customer"]).Count());
        Assert.All(rows.SelectMany(row => row.Values), cell =>
            Assert.DoesNotMatch("@example|secret", cell)
        );

        async Task<PredictionSource> ServeAsync(IEnumerable<Claim> some)
        {
            var predictions = await model.PredictManyAsync([.. some], Cancel);
            await Task.WhenAll(
                some.Select(claim => model.ReportOutcomeByKeyAsync(claim.Id, claim.Fraud, Cancel))
            );
            await model.RetrainAsync(Cancel);
            return predictions[0].Source;
        }
    }

    private sealed record Claim(
        int Id,
        string Customer,
        string Note,
        string Passport,
        int Amount,
        bool Fraud
    );
}
