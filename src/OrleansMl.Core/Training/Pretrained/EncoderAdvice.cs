namespace OrleansMl.Core.Training.Pretrained;

/// <summary>Advice that several messages share.</summary>
public static class EncoderAdvice
{
    /// <summary>Says how to register an encoder.</summary>
    public const string Import =
        "To register an encoder, run 'oml model import NAME hf://ORG/REPO', or give the folder of a Hugging Face model that has an ONNX file.";
}
