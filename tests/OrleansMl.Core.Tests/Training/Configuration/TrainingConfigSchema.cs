using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Training.Configuration;

/// <summary>The published JSON Schema of training configurations, generated from the parser's declarations.</summary>
internal static class TrainingConfigSchema
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        NewLine = "\n",
    };

    /// <summary>The schema, draft 7, indented.</summary>
    public static string ToJson()
    {
        var schema = Declarations.Of(typeof(TrainingConfig)).ToJsonSchema();
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");
        schema.Insert(1, "title", "OrleansMl training run");
        schema.Insert(
            2,
            "description",
            "The model, dataset and settings of a training run. Constraints between keys are checked only by the parser, not by this schema."
        );
        return schema.ToJsonString(Indented) + "\n";
    }
}
