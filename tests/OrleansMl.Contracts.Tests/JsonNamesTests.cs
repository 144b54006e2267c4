using System.Reflection;
using System.Text.Json;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Contracts.Tests;

/// <summary>The properties whose name in the HTTP API and in stored state differs from their name in C#.</summary>
public sealed class JsonNamesTests
{
    [Theory]
    [InlineData(typeof(FlowRunRequest), nameof(FlowRunRequest.Parameters), "values")]
    [InlineData(typeof(FlowRunRequest), nameof(FlowRunRequest.SourceRunId), "of")]
    [InlineData(typeof(FlowStep), nameof(FlowStep.ExecutionId), "by")]
    [InlineData(typeof(FlowStep), nameof(FlowStep.IsCached), "wasThere")]
    [InlineData(typeof(ScheduleFiring), nameof(ScheduleFiring.IsManual), "byHand")]
    [InlineData(typeof(SearchTrial), nameof(SearchTrial.BestIteration), "length")]
    [InlineData(typeof(SearchTrial), nameof(SearchTrial.IsPruned), "isLeft")]
    [InlineData(typeof(WorkProgress), nameof(WorkProgress.Total), "of")]
    [InlineData(typeof(WorkSnapshot), nameof(WorkSnapshot.Checkpoint), "reached")]
    [InlineData(typeof(WorkSnapshot), nameof(WorkSnapshot.ReusedFromId), "foundIn")]
    public void A_property_has_its_json_name(Type type, string property, string json)
    {
        var field = ContractsJson
            .Options.GetTypeInfo(type)
            .Properties.Single(each => each.Name == json);

        Assert.Equal(property, ((MemberInfo)field.AttributeProvider!).Name);
    }

    [Fact]
    public void A_flow_step_is_read_and_written_with_its_json_names()
    {
        const string Json =
            """{"name":"a","phase":"succeeded","by":"run/1","wasThere":true,"tries":0}""";

        var step = JsonSerializer.Deserialize<FlowStep>(Json, ContractsJson.Options)!;

        Assert.Equal(("run/1", true), (step.ExecutionId, step.IsCached));
        Assert.Equal(Json, JsonSerializer.Serialize(step, ContractsJson.Options));
    }
}
