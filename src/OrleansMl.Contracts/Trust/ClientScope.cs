namespace OrleansMl.Contracts.Trust;

/// <summary>How a grain method authorizes a token that is limited to some models.</summary>
public enum ClientScope
{
    /// <summary>The method may reveal information about any model, so a limited token is denied.</summary>
    All,

    /// <summary>The grain's key names the model, alone or before <c>@</c>.</summary>
    Key,

    /// <summary>The method does not concern a model, so a limited token may call it like any other token.</summary>
    None,

    /// <summary>The grain determines the model and denies a limited token that does not include it.</summary>
    Checked,
}
