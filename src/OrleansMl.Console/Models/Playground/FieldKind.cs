namespace OrleansMl.Console.Models.Playground;

/// <summary>The control with which an input is entered.</summary>
public enum FieldKind
{
    Number,

    /// <summary>An integer.</summary>
    Integral,

    Boolean,

    /// <summary>One of the categories seen in training.</summary>
    Category,

    /// <summary>A date with an optional time.</summary>
    Date,

    /// <summary>Any string.</summary>
    Text,

    /// <summary>A tensor as JSON.</summary>
    Tensor,

    /// <summary>A tensor as JSON, which a script can fill from an image file.</summary>
    Image,

    /// <summary>An uploaded image file, whose text is its content as base64.</summary>
    ImageFile,
}
