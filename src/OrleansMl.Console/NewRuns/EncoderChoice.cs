using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Console.NewRuns;

/// <summary>The encoders that suit a dataset's photos or texts.</summary>
/// <param name="Input">The type of the inputs: image or text.</param>
/// <param name="Candidates">The registered encoders, the most recently updated first.</param>
/// <param name="Chosen">The one to train with; null for none.</param>
internal sealed record EncoderChoice(
    FeatureType Input,
    IReadOnlyList<EncoderFile> Candidates,
    EncoderFile? Chosen
)
{
    /// <summary>The field's value for training without an encoder.</summary>
    public const string None = "none";

    /// <summary>Returns the name of the form's field for a type of inputs.</summary>
    public static string FieldOf(FeatureType input) =>
        input is FeatureType.Image ? "image-encoder" : "text-encoder";
}
