using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Pipelines;

public sealed class PipelineSweep(SweepSite site, Browser browser)
    : PageSweep<PipelineSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [new("pipelines"), new("pipelines/{p}.ensemble", "description", "output")];

    static Task ISweptArea.SeedAsync(SweepProject project) =>
        project.PutAsync(
            $"pipelines/{project}.ensemble",
            $$"""
            description: {{project.Quoted("description")}}
            steps:
              - { name: mean, type: average, of: [one.side_probabilities, two.side_probabilities], weights: [1, 2.5] }
              - { name: one, model: {{project}}.model@1 }
              - { name: two, model: {{project}}.model@champion }
            outputs: { {{project.Quoted("output")}}: mean.output }
            """
        );

    [Fact]
    public async Task A_pipeline_shows_its_steps_in_order_with_their_models()
    {
        var list = await Site.Viewer.OpenAsync("pipelines");
        var pipeline = await Site.Viewer.OpenAsync("pipelines/shop.ensemble");

        Assert.Contains(
            "one model two model mean average shop.model@1 shop.model@champion",
            list.RowWith("shop.ensemble")
        );
        Assert.Equal(
            "mean average – one, two of one.side_probabilities, two.side_probabilities with the weights 1, 2.5",
            pipeline.RowWith("average")
        );
        Assert.Equal(4, pipeline.QuerySelectorAll("figure path").Length);
    }
}
